package io.balsa.internal.client;

/** What a call asks for. Each kind is a bit, so that an {@code int} holds a set of them. */
public interface CallKinds {
    /** A call for a command that takes effect once, however often it is sent. */
    int SUBMIT = 1;

    /** A call for a linearizable query. */
    int QUERY = 2;

    /** A call about the cluster itself. */
    int CLUSTER = 4;

    /** A call for a command that is sent once, and that nothing is remembered of. */
    int PLAIN = 8;

    /** A call about the session of this process. */
    int SESSION = 16;

    /** A call for a query that an older state may answer: 8 bytes of an index and 8 of an age are before it. */
    int READ = 32;

    /** A call that asks what became of a command, by its id. Asking twice changes nothing. */
    int LOOKUP = 1 << 10;

    /** A call for a command with a reserved id: 8 bytes of its session and 8 of its number are before it. */
    int RESERVED = 1 << 11;

    int ALL = -1;

    /** How many kinds of calls are throttled apart: commands of the session, commands without one, and reads. */
    int THROTTLES = 3;

    /** Which throttle the calls of a kind have; negative for none. */
    static int throttleOf(int kind) {
        return switch (kind) {
            case SUBMIT, RESERVED -> 0;
            case PLAIN -> 1;
            case QUERY, READ -> 2;
            default -> -1;
        };
    }
}
