package io.balsa.redis;

import io.balsa.api.NodeStatus;
import io.balsa.api.Refusal;
import io.balsa.internal.platform.Release;
import io.balsa.internal.runtime.StatusValues;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Keyspace;
import io.balsa.redis.store.Roster;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** INFO: what this node knows of itself, as {@code name:value} lines in sections. */
final class InfoCommand {
    /** The Redis whose commands and replies are imitated; clients look at it to know what they may use. */
    static final String COMPATIBLE_VERSION = "7.2.0";

    static final List<CommandSpec> ALL = List.of(new CommandSpec(
            "info",
            -1,
            List.of("loading", "stale"),
            CommandSpec.Keys.NONE,
            new CommandSpec.Doc("server", "1.0.0", "Returns information about this node."),
            InfoCommand::info));

    private static final Map<String, Function<Node, String>> SECTIONS = new LinkedHashMap<>();

    static {
        SECTIONS.put("server", InfoCommand::server);
        SECTIONS.put("raft", InfoCommand::raft);
        SECTIONS.put("clients", InfoCommand::clients);
        SECTIONS.put("memory", InfoCommand::memory);
        SECTIONS.put("persistence", node -> line("loading", 0));
        SECTIONS.put("stats", InfoCommand::statistics);
        SECTIONS.put("replication", Replication::section);
        SECTIONS.put("cluster", node -> line("cluster_enabled", 0));
        SECTIONS.put("keyspace", InfoCommand::keyspace);
    }

    private InfoCommand() {}

    private static void info(Call call) {
        Arguments words = call.arguments;
        StringBuilder text = new StringBuilder();
        SECTIONS.forEach((name, section) -> {
            if (isAskedFor(words, name)) {
                text.append(text.isEmpty() ? "" : "\r\n").append("# ");
                text.append(name.substring(0, 1).toUpperCase(Locale.ROOT)).append(name.substring(1));
                text.append("\r\n").append(section.apply(call.node));
            }
        });
        call.reply().verbatim(text.toString());
    }

    private static boolean isAskedFor(Arguments words, String name) {
        boolean asked = words.count() == 1;
        for (int i = 1; i < words.count(); i++) {
            asked |= words.is(i, name.toUpperCase(Locale.ROOT))
                    || words.is(i, "ALL")
                    || words.is(i, "DEFAULT")
                    || words.is(i, "EVERYTHING");
        }
        return asked;
    }

    private static String server(Node node) {
        long uptime = Duration.ofNanos(System.nanoTime() - node.statistics().startedNs)
                .toSeconds();
        return line("redis_version", COMPATIBLE_VERSION)
                + line("balsa_version", Release.name())
                + line("redis_mode", "standalone")
                + line("process_id", ProcessHandle.current().pid())
                + line("java_version", Runtime.version())
                + line("uptime_in_seconds", uptime);
    }

    private static String raft(Node node) {
        NodeStatus status = node.replicated().status();
        Keyspace keyspace = node.keyspace().get();
        return lines(StatusValues.of(status, node.replicated().snapshotIndex()))
                + status.members().stream()
                        .map(member -> relation(node, member.nodeId()))
                        .collect(Collectors.joining())
                + line("refused_by_members", StatusValues.word(node.replicated().refusedBy()))
                + lines(node.replicated().facts())
                + line("redis_plain_text_clients", node.clients().plainText())
                + line("state_index", keyspace.index())
                + line("state_hash", String.format("%016x", keyspace.stateHash()));
    }

    /** Where clients reach a member, and why this node does not listen to it, as far as either is known. */
    private static String relation(Node node, int member) {
        Roster.Introduced introduced = node.roster().get().node(member);
        Refusal refusal = node.replicated().refused(member);
        String clients = introduced == null
                ? ""
                : line("member" + member + "_clients", introduced.host() + ":" + introduced.port());
        return clients + (refusal == null ? "" : line("member" + member + "_refused", StatusValues.word(refusal)));
    }

    private static String clients(Node node) {
        return line("connected_clients", node.clients().count())
                + line("maxclients", node.clients().limit())
                + line("plain_text_clients", node.clients().plainText())
                + line(
                        "unauthenticated_clients",
                        node.access().unauthenticated().count());
    }

    private static String memory(Node node) {
        return line("used_memory", node.room().usedBytes())
                + line("total_system_memory", Runtime.getRuntime().maxMemory())
                + line("maxmemory", node.room().room())
                + line("maxmemory_policy", "noeviction")
                + line("mem_clients_normal", node.memory().used())
                + line("maxmemory_clients", node.memory().limit());
    }

    private static String statistics(Node node) {
        Statistics statistics = node.statistics();
        return line("total_connections_received", statistics.connections)
                + line("rejected_connections", statistics.refusedConnections)
                + line("total_commands_processed", statistics.commands)
                + line("total_net_input_bytes", statistics.bytesReceived)
                + line("client_output_buffer_limit_disconnections", statistics.closedForOutput)
                + line("protocol_errors", statistics.protocolErrors)
                + line("acl_access_denied_auth", node.access().failures().count(AccessFailures.Kind.PASSWORD));
    }

    private static String keyspace(Node node) {
        long keys = node.keyspace().get().keys();
        return keys == 0 ? "" : line("db0", "keys=" + keys + ",expires=0,avg_ttl=0");
    }

    private static String lines(Map<String, Object> values) {
        return values.entrySet().stream()
                .map(value -> line(value.getKey(), value.getValue()))
                .collect(Collectors.joining());
    }

    static String line(String name, Object value) {
        return name + ":" + value + "\r\n";
    }
}
