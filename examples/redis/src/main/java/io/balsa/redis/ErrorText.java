package io.balsa.redis;

import io.balsa.api.Reason;
import io.balsa.redis.resp.TooLarge;
import io.balsa.redis.store.Result;

/**
 * The sentences that clients are told. Where clients look at them, they are Redis's own. The first word tells a program what
 * it may do:
 *
 * <pre>
 * ERR       the command is wrong; sending it again will not help
 * WRONGTYPE the same, because the key has a value of another type
 * OOM       certainly not applied; there is no room for more until keys are deleted
 * MISCONF   certainly not applied; disks are full, and only commands that delete are accepted until there is room
 * BUSY      certainly not applied; too much is under way, send it again later
 * TRYAGAIN  certainly not applied (a read: not answered); send it again, here or to another node
 * MOVED     certainly not applied (a read: not answered); this node goes, send it to the one that is named
 * UNKNOWN   a write that was perhaps applied, perhaps not, perhaps will be; read before writing again
 * </pre>
 */
final class ErrorText {
    static final String SYNTAX = "ERR syntax error";
    static final String NOT_AN_INTEGER = "ERR value is not an integer or out of range";
    static final String OVERFLOW = "ERR increment or decrement would overflow";
    static final String NOT_A_FLOAT = "ERR value is not a valid float";
    static final String NOT_FINITE = "ERR increment would produce NaN or Infinity";
    static final String NOT_POSITIVE = "ERR value is out of range, must be positive";
    static final String INVALID_CURSOR = "ERR invalid cursor";
    static final String TRANSACTION_TOO_LONG =
            "ERR the transaction is longer than balsa.server.max-request-length allows";
    static final String TRANSACTION_ANSWERS_TOO_MUCH =
            "ERR the answers of the transaction would be longer than balsa.limits.max-result-length; nothing was"
                    + " changed. Put fewer commands into it, or raise that limit";
    static final String TOO_MANY_CLIENTS = "ERR max number of clients reached";

    static final String TOO_MANY_SUBSCRIPTIONS =
            "ERR the channels and patterns of this client would take more than balsa.server.subscription-memory"
                    + " allows; subscribe to a pattern instead of many channels, or raise that limit";

    static final String NO_MEMORY_FOR_SUBSCRIPTIONS =
            "ERR the channels and patterns of all clients would take more than half of"
                    + " balsa.server.max-memory-clients; subscribe to a pattern instead of many channels, or raise that"
                    + " limit";

    static final String TOO_MANY_KEYS =
            "ERR the keys are longer than balsa.server.output-buffer-limit, or than max-memory-clients has room for;"
                    + " use SCAN, or raise that limit";

    static final String WRITTEN_BUT_TOO_LARGE =
            "ERR the command took effect, and its answer is longer than balsa.limits.max-result-length of this node's"
                    + " leader, or was dropped at balsa.sessions.max-total-result-bytes";

    static final String WRITES_TAKE_ALL =
            "BUSY writes in flight may take all the memory that is left (balsa.server.max-memory); nothing was written";

    /** Redis begins with that word when it refuses writes because it cannot write to its disk. */
    static final String READ_ONLY =
            "MISCONF the disk is full on too many nodes, so nothing was written. Reads and commands"
                    + " that only delete, such as DEL, still work. Free disk space, and writes resume by themselves";

    static final String OWN_STORE_UNUSABLE =
            "TRYAGAIN this node is behind because its disk is full, or its data differs from the leader's, so it cannot"
                    + " serve this command; nothing was written. Use another node, and see balsa status";

    private ErrorText() {}

    /** For a request that was read to its end and dropped. */
    static String tooLarge(TooLarge what) {
        return switch (what.part()) {
            case ARGUMENTS ->
                "ERR the command has " + what.size() + " words, and balsa.server.max-arguments allows " + what.limit();
            case VALUE ->
                "ERR a value of " + what.size() + " bytes is longer than balsa.server.max-value-length allows: "
                        + what.limit();
            case REQUEST ->
                "ERR the command is longer than balsa.server.max-request-length allows: " + what.limit() + " bytes";
        };
    }

    static String arity(String name) {
        return "ERR wrong number of arguments for '" + name + "' command";
    }

    static String noKeys(String name) {
        return "ERR at least 1 input key is needed for '" + name + "' command";
    }

    /** For a number that must lie between {@code -most} and {@code most}. */
    static String outOfRange(long most) {
        return "ERR value is out of range, value must between " + -most + " and " + most;
    }

    static String invalidExpiry(String name) {
        return "ERR invalid expire time in '" + name + "' command";
    }

    /** As Redis begins it; what takes nothing more, such as DEL, is carried out. */
    static String outOfMemory(long roomBytes) {
        return "OOM command not allowed: keys and writes in flight take all of the " + (roomBytes >> 10)
                + " KiB that the node with the least memory has for them (balsa.server.max-memory); delete some, or"
                + " give every node more";
    }

    /** As Redis words it. @param address host:port */
    static String moved(int slot, String address) {
        return "MOVED " + slot + " " + address;
    }

    static String unknownSubcommand(String shown, String name) {
        return "ERR unknown subcommand '" + shown + "'. Try " + name + " HELP.";
    }

    /** For an answer of the store that is none of the values. */
    static String ofResult(byte tag) {
        return switch (tag) {
            case Result.NOT_AN_INTEGER -> NOT_AN_INTEGER;
            case Result.OVERFLOW -> OVERFLOW;
            case Result.TOO_LONG -> "ERR string exceeds maximum allowed size (balsa.server.max-value-length)";
            case Result.OLD_TOO_LONG ->
                "ERR the old value is longer than balsa.server.max-value-length; nothing was written";
            case Result.ANSWER_TOO_LARGE ->
                "ERR the answer is longer than balsa.limits.max-result-length. Ask for fewer keys at a time, for fewer"
                        + " members, or for a part of a value with GETRANGE, or raise that limit";
            case Result.WRONG_TYPE -> "WRONGTYPE Operation against a key holding the wrong kind of value";
            case Result.TOO_MANY ->
                "ERR the answer would be longer than balsa.limits.max-result-length; nothing was changed. Ask for fewer"
                        + " members at a time, or raise that limit";
            case Result.FIELD_NOT_AN_INTEGER -> "ERR hash value is not an integer";
            case Result.NOT_A_FRACTION -> NOT_A_FLOAT;
            case Result.FIELD_NOT_A_FRACTION -> "ERR hash value is not a float";
            case Result.NOT_FINITE -> NOT_FINITE;
            case Result.OUT_OF_RANGE -> "ERR index out of range";
            case Result.NOT_A_NUMBER -> "ERR resulting score is not a number (NaN)";
            case Result.NOT_COMPARABLE -> "ERR Key should be of string type if conditions are specified";
            case Result.NO_SUCH_KEY -> "ERR no such key";
            default ->
                "TRYAGAIN not every node has confirmed yet that it supports this command; nothing was written. Start"
                        + " the nodes that are missing, and upgrade those of an older version";
        };
    }

    /** For a command that certainly was not applied, or a query that was not answered. */
    static String notApplied(Reason reason, boolean write) {
        if (reason == Reason.TOO_LARGE || reason == Reason.FAILED) {
            return "ERR " + because(reason);
        }
        if (reason == Reason.DISK_FULL && write) {
            return READ_ONLY;
        }
        String prefix = reason == Reason.BUSY ? "BUSY " : "TRYAGAIN ";
        return prefix + because(reason) + (write ? "; nothing was written" : "; nothing was read");
    }

    /** For a write of which nobody can say whether it was or will be applied. */
    static String unknown(Reason reason) {
        return "UNKNOWN outcome: the write may or may not have been applied, or may be later: " + because(reason);
    }

    private static String because(Reason reason) {
        return switch (reason) {
            case BUSY -> "too many commands are in flight on this node or its leader";
            case TOO_LARGE -> "the command is longer than balsa.limits.max-command-length";
            case NO_LEADER -> "no leader is known at present";
            case FENCED -> "another process has resumed the session";
            case CERTIFICATE_EXPIRED, UNKNOWN_AUTHORITY, WRONG_ID, PLAIN_TEXT_REFUSED ->
                "TLS refused the link to the node";
            case OTHER_CLUSTER -> "the node reached belongs to another cluster";
            case NODE_TOO_OLD -> "the node reached runs a release before 0.10.0";
            case NOT_LEADER -> "the command could not be passed on to the leader";
            case DEADLINE -> "there was no answer within balsa.limits.submit-timeout";
            case SUPERSEDED -> "the leader changed and another command took its place";
            case CLOSED -> "the node is closing";
            case TOO_MANY_CLIENTS -> "the node has too many clients";
            case GROUP_STOPPED, GROUP_DELETED -> "the group has stopped or was deleted";
            case DIVERGED ->
                "this node's data differs from the majority's and is being replaced, or its release is too old for the"
                        + " log";
            case STREAM_BROKEN, OUT_OF_ORDER -> "an earlier command of this connection failed";
            case FAILED -> "the store failed to answer; see the node's log for the cause";
            case WRITE_ROLE_NEEDED -> "this needs a certificate with the role write";
            case OPERATE_ROLE_NEEDED -> "this needs a certificate with the role operate";
            case REMOVED_MEMBER -> "the certificate belongs to a removed member";
            case DISK_FULL -> "the disk is full on this node, or on too many others";
            case NO_FREE_SESSION -> "all of balsa.sessions.max-open sessions are in use";
            case NODES_STALLED -> "two nodes in turn fell silent while they had this read";
            case FORGOTTEN -> "the cluster no longer has the outcome of the command";
            case LEADER_LOST -> "the leader changed, or the connection to it was lost, while the command was in flight";
        };
    }
}
