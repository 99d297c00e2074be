package io.balsa.redis;

import io.balsa.api.Member;
import io.balsa.redis.Topology.Place;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ReplyWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * CLUSTER, READONLY and READWRITE, for the cluster clients of Redis: one shard has all slots. The leader is its master, and the
 * others are replicas. A node that goes is no part of it any more.
 */
final class ClusterCommand {
    static final List<CommandSpec> ALL = List.of(
            spec("cluster", -2, "3.0.0", "Returns the cluster's topology.", ClusterCommand::cluster),
            spec("readonly", 1, "3.0.0", "Has no effect: every node reads.", ClusterCommand::accept),
            spec("readwrite", 1, "3.0.0", "Has no effect: every node writes.", ClusterCommand::accept));

    private final Call call;
    private final Topology topology;
    /** The master first. */
    private final List<Place> places = new ArrayList<>();

    private ClusterCommand(Call call) {
        this.call = call;
        this.topology = Topology.of(call.node);
        places.addAll(topology.others());
        boolean isGoing = call.node.redirection().isOn() && !places.isEmpty();
        if (!isGoing) {
            // Without a leader that clients can reach, a node passes on to the next one what it is asked.
            boolean follows = !places.isEmpty() && places.getFirst().id() == leaderId();
            places.add(follows ? 1 : 0, self());
        }
    }

    private static CommandSpec spec(String name, int arity, String since, String summary, CommandSpec.Action action) {
        CommandSpec.Doc doc = new CommandSpec.Doc("cluster", since, summary);
        return new CommandSpec(name, arity, List.of("loading", "stale"), CommandSpec.Keys.NONE, doc, action);
    }

    private static void accept(Call call) {
        call.reply().status("OK");
    }

    private static void cluster(Call call) {
        Arguments words = call.arguments;
        String name = words.text(1).toUpperCase(Locale.ROOT);
        boolean hasKey = name.equals("KEYSLOT");
        if (words.count() != (hasKey ? 3 : 2)) {
            call.error(ErrorText.arity("cluster|" + words.shown(1, 64).toLowerCase(Locale.ROOT)));
            return;
        }
        switch (name) {
            case "SLOTS" -> new ClusterCommand(call).slots();
            case "SHARDS" -> new ClusterCommand(call).shards();
            case "NODES" -> new ClusterCommand(call).nodes();
            case "INFO" -> new ClusterCommand(call).info();
            case "MYID" ->
                call.reply().bulk(name(call.node.replicated().status().nodeId()));
            case "MYSHARDID" -> call.reply().bulk(name(0));
            case "KEYSLOT" -> call.reply().integer(KeySlot.of(words.bytes(), words.offset(2), words.length(2)));
            case "HELP" -> help(call);
            default -> call.error(ErrorText.unknownSubcommand(words.shown(1, 64), "CLUSTER"));
        }
    }

    private static void help(Call call) {
        List<String> lines = List.of(
                "CLUSTER <subcommand> [<arg>]. Subcommands are:",
                "INFO, MYID, MYSHARDID, NODES, SHARDS, SLOTS",
                "KEYSLOT <key>");
        call.reply().array(lines.size());
        lines.forEach(line -> call.reply().status(line));
    }

    private int leaderId() {
        return topology.status().leaderId();
    }

    /** Redis names nodes by forty hexadecimal digits. */
    private static String name(int id) {
        return String.format(Locale.ROOT, "%040x", id);
    }

    /** What it said of itself, or where this client found it. */
    private Place self() {
        int id = topology.status().nodeId();
        Place known = topology.place(id);
        if (known != null) {
            return known;
        }
        String local = call.session.localAddress;
        int colon = local.lastIndexOf(':');
        String host = local.startsWith("[") ? local.substring(1, colon - 1) : local.substring(0, colon);
        return new Place(id, host, Integer.parseInt(local.substring(colon + 1)), 0);
    }

    private void slots() {
        ReplyWriter reply = call.reply().array(1).array(2 + places.size());
        reply.integer(0).integer(KeySlot.COUNT - 1);
        for (Place place : places) {
            reply.array(4)
                    .bulk(place.host())
                    .integer(place.port())
                    .bulk(name(place.id()))
                    .array(0);
        }
    }

    private void shards() {
        ReplyWriter reply = call.reply().array(1).map(2);
        reply.bulk("slots").array(2).integer(0).integer(KeySlot.COUNT - 1);
        reply.bulk("nodes").array(places.size());
        for (Place place : places) {
            reply.map(7).bulk("id").bulk(name(place.id()));
            reply.bulk("port").integer(place.port());
            reply.bulk("ip").bulk(place.host()).bulk("endpoint").bulk(place.host());
            reply.bulk("role").bulk(isMaster(place) ? "master" : "replica");
            reply.bulk("replication-offset").integer(topology.status().commitIndex());
            reply.bulk("health").bulk("online");
        }
    }

    private boolean isMaster(Place place) {
        return place == places.getFirst();
    }

    /** Clients look for the line of the node that they ask, so it has one even when nobody should go there any more. */
    private void nodes() {
        StringBuilder text = new StringBuilder();
        int self = topology.status().nodeId();
        for (Place place : places) {
            text.append(line(place, (place.id() == self ? "myself," : "") + (isMaster(place) ? "master" : "slave")));
        }
        if (places.stream().noneMatch(place -> place.id() == self)) {
            text.append(line(self(), "myself,slave,fail"));
        }
        call.reply().verbatim(text.toString());
    }

    private String line(Place place, String flags) {
        boolean isMaster = isMaster(place);
        return name(place.id()) + " " + place.address() + "@" + peerPort(place.id()) + " " + flags + " "
                + (isMaster ? "-" : name(places.getFirst().id())) + " 0 0 "
                + topology.status().term() + " connected" + (isMaster ? " 0-" + (KeySlot.COUNT - 1) : "") + "\n";
    }

    private String peerPort(int id) {
        for (Member member : topology.status().membership().all()) {
            if (member.id() == id) {
                return member.address().substring(member.address().lastIndexOf(':') + 1);
            }
        }
        return "0";
    }

    private void info() {
        long term = topology.status().term();
        call.reply()
                .verbatim(InfoCommand.line("cluster_state", leaderId() == 0 ? "fail" : "ok")
                        + InfoCommand.line("cluster_slots_assigned", KeySlot.COUNT)
                        + InfoCommand.line("cluster_slots_ok", KeySlot.COUNT)
                        + InfoCommand.line("cluster_slots_pfail", 0)
                        + InfoCommand.line("cluster_slots_fail", 0)
                        + InfoCommand.line("cluster_known_nodes", places.size())
                        + InfoCommand.line("cluster_size", 1)
                        + InfoCommand.line("cluster_current_epoch", term)
                        + InfoCommand.line("cluster_my_epoch", term));
    }
}
