package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Refuses what the server cannot do, and says why where Redis could. Of WAIT and WAITAOF it says that it does not know them: only then do the
 * locks of Redisson go on without.
 */
final class Unsupported {

    private static final int SHOWN_LENGTH = 128;
    private static final Map<String, String> REASONS = new HashMap<>();

    static {
        explain("no node keeps functions; use EVAL", "FUNCTION FCALL FCALL_RO");
        explain("channels are not sharded; use SUBSCRIBE and PUBLISH", "SSUBSCRIBE SUNSUBSCRIBE SPUBLISH");
        explain("use keyspace notifications instead", "MONITOR");
        explain("there are no blocking commands", "BLPOP BRPOP BLMOVE BRPOPLPUSH BLMPOP BZPOPMIN BZPOPMAX BZMPOP");
        explain(
                "values are strings, hashes, lists, sets and sorted sets",
                "XADD XRANGE XREAD XLEN XDEL XTRIM XGROUP XREADGROUP XACK PFADD PFCOUNT GEOADD GEOSEARCH");
        explain("Balsa replicates with Raft; see INFO raft", "REPLICAOF SLAVEOF PSYNC SYNC REPLCONF FAILOVER ASKING");
        explain(
                "the log is on disk already, and BGSAVE writes a snapshot, which INFO raft reports",
                "SAVE BGREWRITEAOF LASTSAVE");
        explain("end the process with SIGTERM instead", "SHUTDOWN");
    }

    private Unsupported() {}

    /** Answers a command that is not in the table. */
    static void refuse(Call call) {
        Arguments words = call.arguments;
        String name = words.shown(0, SHOWN_LENGTH);
        String upper = name.toUpperCase(Locale.ROOT);
        String reason = REASONS.get(upper);
        if (reason != null) {
            call.error("ERR " + upper + " is not supported: " + reason);
        } else {
            call.error("ERR unknown command '" + name + "', with args beginning with: " + beginning(words));
        }
    }

    private static String beginning(Arguments words) {
        StringBuilder text = new StringBuilder();
        for (int i = 1; i < words.count() && text.length() < SHOWN_LENGTH; i++) {
            text.append('\'')
                    .append(words.shown(i, SHOWN_LENGTH - text.length()))
                    .append("' ");
        }
        return text.toString();
    }

    private static void explain(String reason, String names) {
        List.of(names.split(" ")).forEach(name -> REASONS.put(name, reason));
    }
}
