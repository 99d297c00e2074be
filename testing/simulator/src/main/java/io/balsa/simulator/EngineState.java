package io.balsa.simulator;

import io.balsa.internal.statemachine.Service;
import java.util.ArrayList;
import java.util.List;

/**
 * What the engine holds of a state machine's effects at one moment.
 *
 * @param deadlinesMs of the first timers, in their order
 * @param messages for each listed session, its id and the number of its newest message
 * @param quietFrom the index after that of the last event
 * @hidden Internal, not part of the API.
 */
public record EngineState(
        int timers, List<Long> deadlinesMs, List<Long> messages, boolean hasEvictions, long quietFrom) {
    private static final int FIRST_TIMERS = 16;

    static EngineState of(Service service) {
        List<Long> deadlinesMs = new ArrayList<>();
        for (int others = 0; others < Math.min(FIRST_TIMERS, service.pendingTimers()); others++) {
            deadlinesMs.add(service.timerMsAfter(others));
        }
        List<Long> messages = new ArrayList<>();
        for (long id = service.effects().nextSession(0);
                id != 0;
                id = service.effects().nextSession(id)) {
            messages.addAll(List.of(id, service.messagesEverTo(id)));
        }
        return new EngineState(
                service.pendingTimers(),
                deadlinesMs,
                messages,
                service.hasEvictions(),
                service.feed().events().quietFrom());
    }
}
