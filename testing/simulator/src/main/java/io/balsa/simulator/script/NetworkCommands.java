package io.balsa.simulator.script;

import io.balsa.simulator.Network;
import io.balsa.simulator.Simulation;
import java.time.Duration;
import java.util.Map;
import java.util.TreeMap;

/** Commands of a {@link Scenario} that act on links and on messages under way. */
final class NetworkCommands {
    private final Reporter reporter;
    private final Map<String, Network.HoldRule> holds = new TreeMap<>();

    NetworkCommands(Reporter reporter) {
        this.reporter = reporter;
    }

    /** Another cluster begins. */
    void clear() {
        holds.clear();
    }

    /** @return false when it is no command of the network */
    boolean follow(Simulation simulation, Words words) {
        Network network = simulation.network();
        int nodes = simulation.nodes().getLast().id();
        switch (words.command) {
            case "hold" -> holds.put(text(words), network.hold(which(words, nodes)));
            case "release" -> release(network, text(words), which(words, nodes));
            case "deliver" -> deliver(simulation, which(words, nodes));
            case "drop" -> count(network.drop(which(words, nodes)), "lost");
            case "duplicate" -> count(network.duplicate(which(words, nodes)), "sent again");
            case "pending" ->
                network.pending(which(words, nodes)).forEach(message -> reporter.say("  " + Which.show(message)));
            case "cut" -> cut(network, links(words, nodes), true);
            case "isolate" -> network.isolate(words.node(0, nodes));
            case "partition" -> network.partition(words.nodes(0, nodes));
            case "heal" -> heal(network, words, nodes);
            default -> {
                return false;
            }
        }
        return true;
    }

    private static Which which(Words words, int nodes) {
        return Which.of(words.wordsFrom(0), nodes);
    }

    private static Which links(Words words, int nodes) {
        Which links = which(words, nodes);
        if (links.id() != 0) {
            throw new IllegalArgumentException("'" + words.word(0) + "' is no link; write 1>2, 1>* or *>*");
        }
        return links;
    }

    private static String text(Words words) {
        return String.join(" ", words.wordsFrom(0));
    }

    private void release(Network network, String held, Which which) {
        Network.HoldRule rule = holds.remove(held);
        if (rule != null) {
            rule.close();
        }
        count(network.release(which), "released");
    }

    /** One at a time: which of them were sent first is the order that a scenario is about. */
    private void deliver(Simulation simulation, Which which) {
        simulation.network().pending(which).forEach(message -> {
            reporter.say("  " + Which.show(message) + ", delivered");
            simulation.network().deliver(message.id());
        });
        simulation.advance(Duration.ofMillis(2));
    }

    /** Without a link, whatever is wrong with any link ends; with one, only that it is cut. */
    private static void heal(Network network, Words words, int nodes) {
        if (words.has(0)) {
            cut(network, links(words, nodes), false);
        } else {
            network.heal();
        }
    }

    private static void cut(Network network, Which which, boolean isCut) {
        network.everyLink(link -> {
            if (which.isOf(link.from(), link.to())) {
                link.cut(isCut);
            }
        });
    }

    private void count(int messages, String fate) {
        reporter.say(messages + (messages == 1 ? " message " : " messages ") + fate);
    }
}
