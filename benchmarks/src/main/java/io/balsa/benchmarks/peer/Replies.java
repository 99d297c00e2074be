package io.balsa.benchmarks.peer;

/** Is told what became of commands. Any thread, several at a time. */
public interface Replies {
    /** That command was committed, and applied by the node that answers. */
    void onReply(long token);

    /** That read was answered from a state in which so many commands were applied. */
    default void onRead(long token, long applied) {
        onReply(token);
    }

    /** That call certainly had no effect. */
    default void onRefused(long token, String reason) {
        onFailure("call " + token + " was refused: " + reason);
    }

    /** The client gave that call up, and does not know whether it had an effect. */
    default void onUnknown(long token, String reason) {
        onFailure("the outcome of call " + token + " is unknown: " + reason);
    }

    /** A command was refused or lost. */
    void onFailure(String why);

    /** The same, but the measurement remains valid, because the caller reports the failure. */
    default void onToleratedFailure(String why) {
        onFailure(why);
    }

    /** An answer was not that of its command: nothing that this system says can be believed. */
    void onWrongAnswer(String what);
}
