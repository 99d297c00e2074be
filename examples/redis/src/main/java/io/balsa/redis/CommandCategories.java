package io.balsa.redis;

import io.balsa.api.Identity.Role;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Operation;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The ACL categories of each command and subcommand, and the permissions that it needs on its keys. Both are as in Redis. */
final class CommandCategories {
    /** Includes those without commands here, so that rules written for Redis are accepted. */
    static final List<String> CATEGORIES =
            words("keyspace read write set sortedset list hash string bitmap hyperloglog geo stream"
                    + " pubsub admin fast slow blocking dangerous connection transaction scripting");

    /** Commands in {@code @admin} that only report settings or status, and that client libraries send by themselves. */
    private static final Set<String> HARMLESS = Set.of("role", "config|get", "client|no-evict");

    /** Commands outside {@code @write} that affect other clients. */
    private static final Set<String> WRITING = Set.of("publish", "script|flush", "script|kill");

    private static final Map<String, Entry> BY_NAME = new HashMap<>();

    /** For each command that has subcommands, these by their name in upper case. */
    private static final Map<String, Map<String, Entry>> SUBCOMMANDS = new HashMap<>();

    /** What a command does with the value of a key. */
    enum KeyUse {
        /** It reveals only existence, type or size. Any pattern that matches allows this. */
        INSPECT(false, false),
        READ(true, false),
        WRITE(false, true),
        READ_WRITE(true, true);

        final boolean reads;
        final boolean writes;

        KeyUse(boolean reads, boolean writes) {
            this.reads = reads;
            this.writes = writes;
        }
    }

    /**
     * A command, or a subcommand such as {@code config|get}.
     *
     * @param id counts from 0
     * @param role the least that a client certificate must have
     */
    record Entry(int id, String name, List<String> categories, KeyUse firstKey, KeyUse otherKeys, Role role) {
        /** @param subject of a rule: a command, a subcommand or {@code @category} */
        boolean isCoveredBy(String subject) {
            return subject.startsWith("@")
                    ? subject.equals("@all") || categories.contains(subject.substring(1))
                    : name.equals(subject) || name.startsWith(subject + "|");
        }

        /** SET and DELEX also read their key if they return or compare its value. */
        KeyUse firstKey(Arguments words) {
            int firstOption = switch (name) {
                case "set" -> 3;
                case "delex" -> 2;
                default -> words.count();
            };
            for (int i = firstOption; i < words.count(); i++) {
                if (words.is(i, "GET") || ComparingCommands.comparison(words, i) != Operation.ALWAYS) {
                    return KeyUse.READ_WRITE;
                }
            }
            return firstKey;
        }
    }

    static {
        define("read string fast", KeyUse.READ, "get mget digest");
        define("read string fast", KeyUse.INSPECT, "strlen");
        define("read string slow", KeyUse.READ, "getrange substr");
        define("write string fast", KeyUse.WRITE, "setnx append delex");
        define("write string fast", KeyUse.READ_WRITE, "getset getdel getex incr decr incrby decrby incrbyfloat");
        define("write string slow", KeyUse.WRITE, "set mset msetnx setrange setex psetex");

        define("read bitmap fast", KeyUse.READ, "getbit");
        define("read bitmap slow", KeyUse.READ, "bitcount");
        define("write bitmap slow", KeyUse.READ_WRITE, "setbit");

        define("read hash fast", KeyUse.READ, "hget hmget");
        define("read hash fast", KeyUse.INSPECT, "hexists hlen hstrlen");
        define("read hash slow", KeyUse.READ, "hgetall hkeys hvals hrandfield hscan");
        define("write hash fast", KeyUse.WRITE, "hset hsetnx hmset hdel");
        define("write hash fast", KeyUse.READ_WRITE, "hincrby hincrbyfloat");

        define("read list fast", KeyUse.INSPECT, "llen");
        define("read list slow", KeyUse.READ, "lrange lindex lpos");
        define("write list fast", KeyUse.WRITE, "lpush rpush lpushx rpushx");
        define("write list fast", KeyUse.READ_WRITE, "lpop rpop");
        define("write list slow", KeyUse.WRITE, "lset lrem ltrim linsert");
        define("write list slow", KeyUse.READ_WRITE, KeyUse.WRITE, "lmove rpoplpush");

        define("read set fast", KeyUse.READ, "smismember");
        define("read set fast", KeyUse.INSPECT, "sismember scard");
        define("read set slow", KeyUse.READ, "smembers srandmember sinter sunion sdiff sintercard sscan");
        define("write set fast", KeyUse.WRITE, "sadd srem");
        define("write set fast", KeyUse.READ_WRITE, KeyUse.WRITE, "spop smove");
        define("write set slow", KeyUse.WRITE, KeyUse.READ, "sinterstore sunionstore sdiffstore");

        define("read sortedset fast", KeyUse.READ, "zscore zmscore zrank zrevrank zcount zlexcount");
        define("read sortedset fast", KeyUse.INSPECT, "zcard");
        define("read sortedset slow", KeyUse.READ, "zrange zrevrange zrangebyscore zrevrangebyscore zrangebylex");
        define("read sortedset slow", KeyUse.READ, "zrevrangebylex zrandmember zscan zunion zinter zdiff zintercard");
        define("write sortedset fast", KeyUse.WRITE, "zadd zrem");
        define("write sortedset fast", KeyUse.READ_WRITE, "zincrby zpopmin zpopmax");
        define("write sortedset slow", KeyUse.WRITE, "zremrangebyrank zremrangebyscore zremrangebylex");
        define("write sortedset slow", KeyUse.WRITE, KeyUse.READ, "zrangestore zunionstore zinterstore zdiffstore");

        define("keyspace read fast", KeyUse.READ, "ttl pttl expiretime pexpiretime");
        define("keyspace read fast", KeyUse.INSPECT, "exists touch type dbsize");
        define("keyspace read slow", "randomkey scan");
        define("keyspace read slow dangerous", "keys");
        define("keyspace write fast", KeyUse.WRITE, "expire pexpire expireat pexpireat persist unlink");
        define("keyspace write fast", KeyUse.READ_WRITE, KeyUse.WRITE, "renamenx");
        define("keyspace write slow", KeyUse.WRITE, "del");
        define("keyspace write slow", KeyUse.READ_WRITE, KeyUse.WRITE, "rename");
        define("keyspace write slow dangerous", "flushall flushdb");

        define("fast transaction", KeyUse.INSPECT, "multi discard watch unwatch");
        define("slow transaction", "exec");

        define("slow scripting", KeyUse.READ_WRITE, "eval evalsha");
        define("slow scripting", KeyUse.READ, "eval_ro evalsha_ro");
        define("slow scripting", "script|load script|exists script|flush script|kill");

        define("pubsub fast", "publish");
        define("pubsub slow", "subscribe unsubscribe psubscribe punsubscribe");
        define("pubsub slow", "pubsub|channels pubsub|numsub pubsub|numpat");

        define("fast connection", "ping echo hello auth select quit reset readonly readwrite");
        define("slow connection", "client|id client|info client|getname client|setname client|setinfo");
        define("slow connection", "client|no-touch client|help");
        define("slow connection", "command command|count command|info command|docs command|list command|getkeys");
        define("admin slow dangerous connection", "client|list client|no-evict");

        define("fast", "time");
        define("slow", "cluster|slots cluster|shards cluster|nodes cluster|info cluster|myid cluster|myshardid");
        define("slow", "cluster|keyslot cluster|help acl|cat acl|whoami acl|help");
        define("slow dangerous", "info");
        define("admin fast dangerous", "role");
        define("admin slow dangerous", "bgsave config|get config|set");
        define("admin slow dangerous", "acl|setuser acl|deluser acl|getuser acl|list acl|users");
    }

    private CommandCategories() {}

    static Collection<Entry> all() {
        return BY_NAME.values();
    }

    /** Whether a rule can name this: a command, a subcommand or {@code @category}, in lower case. */
    static boolean isKnown(String subject) {
        return subject.startsWith("@")
                ? subject.equals("@all") || CATEGORIES.contains(subject.substring(1))
                : BY_NAME.containsKey(subject) || SUBCOMMANDS.containsKey(subject);
    }

    /** The entry for a request; null if its subcommand is unknown. */
    static @Nullable Entry find(CommandSpec spec, Arguments words) {
        Map<String, Entry> subcommands = words.count() > 1 ? SUBCOMMANDS.get(spec.name()) : null;
        // The commands fold the case of their subcommands in the same way. Otherwise a rule could be evaded.
        return subcommands == null
                ? BY_NAME.get(spec.name())
                : subcommands.get(words.text(1).toUpperCase(Locale.ROOT));
    }

    /** For commands without keys. */
    private static void define(String categories, String names) {
        define(categories, KeyUse.READ_WRITE, names);
    }

    private static void define(String categories, KeyUse keys, String names) {
        define(categories, keys, keys, names);
    }

    private static void define(String categories, KeyUse firstKey, KeyUse otherKeys, String names) {
        List<String> list = words(categories);
        for (String name : words(names)) {
            Entry entry = new Entry(BY_NAME.size(), name, list, firstKey, otherKeys, roleFor(name, list));
            BY_NAME.put(name, entry);
            int bar = name.indexOf('|');
            if (bar > 0) {
                SUBCOMMANDS
                        .computeIfAbsent(name.substring(0, bar), command -> new TreeMap<>())
                        .put(name.substring(bar + 1).toUpperCase(Locale.ROOT), entry);
            }
        }
    }

    private static Role roleFor(String name, List<String> categories) {
        if (categories.contains("admin") && !HARMLESS.contains(name)) {
            return Role.OPERATE;
        }
        return categories.contains("write") || WRITING.contains(name) ? Role.WRITE : Role.READ;
    }

    private static List<String> words(String text) {
        return List.of(text.split(" "));
    }
}
