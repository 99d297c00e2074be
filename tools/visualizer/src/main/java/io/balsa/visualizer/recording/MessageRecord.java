package io.balsa.visualizer.recording;

import io.balsa.simulator.InFlight;
import io.balsa.simulator.Network;
import io.balsa.simulator.machine.Link;
import io.balsa.simulator.machine.Message;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Messages under way and links that are cut, and what of them changed. */
final class MessageRecord {
    /** Whether each is held, by its number. */
    private final Map<Long, Boolean> pending = new TreeMap<>();

    private List<JsonNode> cuts = List.of();
    private @Nullable Network network;

    /** A network on which nothing is under way that a page would have to know. */
    void begin(Network begun) {
        network = begun;
        pending.clear();
        cuts = List.of();
    }

    void onSent(Moment moment, Message message, InFlight content) {
        moment.sent(toJson(content));
        if (message.isLost()) {
            moment.gone(message.id(), false);
        } else {
            pending.put(message.id(), false);
            noteHeld(moment, message.id(), message.isHeld());
        }
    }

    void onArrived(Moment moment, Message message) {
        if (pending.remove(message.id()) != null) {
            moment.gone(message.id(), !message.isLost());
        }
    }

    /** {@code [number, from, to, type, term, first, last, commit, positive]}. */
    private static JsonNode toJson(InFlight message) {
        return Json.array()
                .add(message.id())
                .add(message.from())
                .add(message.to())
                .add(message.type().name())
                .add(message.term())
                .add(message.firstIndex())
                .add(message.lastIndex())
                .add(message.commit())
                .add(message.isPositive());
    }

    /** Somebody may have dropped, held, let go or repeated messages, or cut links. */
    void lookAround(Moment moment) {
        if (network == null) {
            return;
        }
        Map<Long, InFlight> present = new LinkedHashMap<>();
        network.pending().forEach(message -> present.put(message.id(), message));
        List<Long> gone =
                pending.keySet().stream().filter(id -> !present.containsKey(id)).toList();
        for (long id : gone) {
            pending.remove(id);
            moment.gone(id, false);
        }
        present.forEach((id, message) -> {
            if (pending.putIfAbsent(id, false) == null) {
                moment.sent(toJson(message));
            }
            noteHeld(moment, id, message.isHeld());
        });
        lookAtLinks(moment, network);
    }

    /** All that is under way, and every link that is cut. */
    void tellAll(Moment all) {
        if (network != null) {
            for (InFlight message : network.pending()) {
                Boolean isHeld = pending.get(message.id());
                if (isHeld != null) {
                    all.sent(toJson(message));
                    all.held(message.id(), isHeld);
                }
            }
        }
        all.cuts(cuts);
    }

    private void noteHeld(Moment moment, long id, boolean isHeld) {
        if (!Boolean.valueOf(isHeld).equals(pending.put(id, isHeld))) {
            moment.held(id, isHeld);
        }
    }

    private void lookAtLinks(Moment moment, Network present) {
        List<JsonNode> cut = new ArrayList<>();
        present.everyLink(link -> {
            if (link.isCut()) {
                cut.add(toJson(link));
            }
        });
        if (!cut.equals(cuts)) {
            cuts = cut;
            moment.cuts(cut);
        }
    }

    private static JsonNode toJson(Link link) {
        return Json.array().add(link.from()).add(link.to());
    }
}
