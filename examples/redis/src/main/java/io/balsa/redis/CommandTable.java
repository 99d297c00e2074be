package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** The commands by name. Immutable once built; any thread. */
final class CommandTable {
    /** More characters than any command has. */
    private static final int LONGEST_NAME = 32;

    private final Long2ObjectHashMap<CommandSpec> byPackedName = new Long2ObjectHashMap<>();
    private final TreeMap<String, CommandSpec> byName = new TreeMap<>();

    static CommandTable all() {
        CommandTable table = new CommandTable();
        for (List<CommandSpec> specs : List.of(
                StringCommands.ALL,
                CounterCommands.ALL,
                HashCommands.ALL,
                ListCommands.ALL,
                SetCommands.ALL,
                SortedSetCommands.ALL,
                SortedRangeCommands.ALL,
                CombiningCommands.ALL,
                DrawCommands.ALL,
                PositionCommand.ALL,
                BitCommands.ALL,
                KeyCommands.ALL,
                ExpiryCommands.ALL,
                ComparingCommands.ALL,
                TransactionCommands.ALL,
                PublishCommands.ALL,
                ScriptCommands.ALL,
                ConnectionCommands.ALL,
                ClientCommand.ALL,
                AclCommand.ALL,
                IntrospectionCommands.ALL,
                InfoCommand.ALL,
                Replication.ALL,
                ClusterCommand.ALL)) {
            specs.forEach(table::add);
        }
        return table;
    }

    /** The command that the arguments begin with; null when there is none. */
    @Nullable
    CommandSpec find(Arguments arguments) {
        boolean isPacked = arguments.length(0) <= Long.BYTES;
        return isPacked ? byPackedName.get(arguments.packedName(0)) : find(arguments.shown(0, LONGEST_NAME));
    }

    /** The command of that name in whatever case; null when there is none. */
    @Nullable
    CommandSpec find(String name) {
        return byName.get(name.toLowerCase(Locale.ROOT));
    }

    /** Ordered by name. */
    Collection<CommandSpec> specs() {
        return byName.values();
    }

    private void add(CommandSpec spec) {
        if (spec.name().length() <= Long.BYTES) {
            byPackedName.put(Arguments.pack(spec.name().toUpperCase(Locale.ROOT)), spec);
        }
        byName.put(spec.name(), spec);
    }
}
