package io.balsa.simulator;

import io.balsa.api.CommandId;
import io.balsa.api.Outcome;
import io.balsa.api.OutcomeHandler;
import io.balsa.api.Reason;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.internal.client.SessionCalls;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.wire.SettledCommand;
import io.balsa.simulator.machine.Chance;
import io.balsa.simulator.machine.EventQueue;
import io.balsa.simulator.machine.SimHistory;
import io.balsa.simulator.machine.Sources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the processes of remote clients. The earlier process crashes, closes, or goes on for a while beside its successor, which may
 * resume its session. Later processes ask what became of commands by their ids.
 *
 * @hidden Internal, not part of the API.
 */
public final class ClientRestarts {
    private final Simulation simulation;
    private final EventQueue time;
    private final List<RemoteProcess> replaced = new ArrayList<>();
    private final List<CommandId> unknown = new ArrayList<>();
    private final Set<SessionCalls.Name> keptAlive = new LinkedHashSet<>();

    private boolean hasEvents;
    private boolean keepsAnswers;
    private long timeoutMs;

    ClientRestarts(Simulation simulation, EventQueue time) {
        this.simulation = simulation;
        this.time = time;
    }

    /**
     * Before the first step.
     *
     * @param sessionTimeoutMs of the sessions that clients keep alive
     * @param isNothingForgotten whether the run is too short for any session to be forgotten
     */
    public void begin(long sessionTimeoutMs, boolean isNothingForgotten) {
        timeoutMs = sessionTimeoutMs;
        keepsAnswers = isNothingForgotten;
        simulation.observe(new NodeObserver() {
            @Override
            public void onSessionEvent(Node node, long session, @Nullable SessionEnd end, long index) {
                hasEvents = true;
            }
        });
    }

    void onUnknown(CommandId id) {
        if (hasEvents) {
            unknown.add(id);
        }
    }

    /** Gives a remote client another process, of a kind that is drawn. */
    public void restart(SimClient client, Chance chance) {
        RemoteProcess earlier = (RemoteProcess) client.caller();
        SessionCalls.Name session = earlier.keptSession();
        boolean resumes = session != null && chance.below(4) > 0;
        boolean isKeptAlive = resumes || chance.below(3) > 0;
        Hearer before = earlier.hearer();
        long lastMessage = resumes && session != null && before != null ? before.resumePointOf(session.id()) : 0;
        simulation.note("client %d restarts%s", client.id(), resumes ? " and resumes its session" : "");
        SessionTerms kept = isKeptAlive ? new SessionTerms(timeoutMs, resumes ? session : null, lastMessage) : null;
        RemoteProcess next = replace(client, chance, kept, !isKeptAlive);
        Hearer hearer = next.hearer();
        if (hearer != null && before != null && session != null && resumes) {
            hearer.resume(session.id(), before);
        }
        switch (chance.below(3)) {
            case 0 -> earlier.kill();
            case 1 -> earlier.close();
            default -> useAgain(client, earlier, chance);
        }
        simulation.in(Duration.ofMillis(2 * timeoutMs), earlier::kill);
    }

    /** For a moment the client's calls go to its earlier process, after its successor has begun to work. */
    private void useAgain(SimClient client, RemoteProcess earlier, Chance chance) {
        RemoteProcess next = (RemoteProcess) client.caller();
        long fromMs = chance.between(1, timeoutMs / 2);
        simulation.in(Duration.ofMillis(fromMs), () -> switchOver(client, next, earlier));
        simulation.in(Duration.ofMillis(fromMs + timeoutMs / 2), () -> switchOver(client, earlier, next));
    }

    private static void switchOver(SimClient client, RemoteProcess from, RemoteProcess to) {
        if (from.equals(client.caller()) && to.isUp()) {
            client.moveTo(to);
        }
    }

    private RemoteProcess replace(
            SimClient client, Chance chance, @Nullable SessionTerms kept, boolean readsFromFollowers) {
        RemoteProcess earlier = (RemoteProcess) client.caller();
        SessionCalls.Name session = earlier.keptSession();
        if (session != null) {
            keptAlive.add(session);
        }
        RemoteProcess next = new RemoteProcess(
                simulation, (int) -client.id(), time, chance.branch(chance.nextLong()), kept, readsFromFollowers);
        replaced.add(next);
        replaced.add(earlier);
        client.moveTo(next);
        return next;
    }

    /** Every process so far crashes, and each of these clients gets an ordinary one. */
    public void end(List<SimClient> clients, Chance chance) {
        List<RemoteProcess> all = new ArrayList<>(replaced);
        for (SimClient client : clients) {
            all.add((RemoteProcess) client.caller());
            replace(client, chance, null, false);
        }
        all.forEach(RemoteProcess::kill);
    }

    /** Restarts the clients of a history that was given up for one of lower terms, as docs/recovery.md says. One that has refused a drill runs on. */
    public void restartUsersOf(SimHistory undone, Chance chance) {
        for (SimClient client : simulation.clients()) {
            Sources sources = client.caller().sourcesSince(0);
            if (client.caller() instanceof RemoteProcess earlier
                    && (undone.isDrill ? sources.replied() : sources.heard()).contains(undone)) {
                simulation.note("client %d restarts", client.id());
                replace(client, chance, null, false);
                earlier.kill();
            }
        }
    }

    /** The sessions, of any history, that replaced processes have kept alive. */
    public Set<SessionCalls.Name> keptSessions() {
        return keptAlive;
    }

    /** A remote client asks about a command of any process whose outcome was unknown. */
    public void lookUp(SimClient client, Chance chance) {
        if (!unknown.isEmpty()) {
            CommandId id = unknown.get(chance.below(unknown.size()));
            ((RemoteProcess) client.caller()).lookUp(id, new Answer(id, client));
        }
    }

    private final class Answer implements OutcomeHandler {
        private final CommandId id;
        private final Caller process;
        private final long askedAtNs = time.nowNs();

        Answer(CommandId id, SimClient asking) {
            this.id = id;
            this.process = asking.caller();
        }

        @Override
        public void onApplied(long correlationId, long index, DirectBuffer result, int offset, int length) {
            Outcome outcome = SettledCommand.read(result, offset, length);
            simulation.note("command %s turns out as %s", id, outcome);
            SimHistory history = process.sourcesSince(askedAtNs).soleReplier();
            if (history != null && (keepsAnswers || !(outcome instanceof Outcome.Unknown))) {
                // In a step of its own: the client would swallow what a checker throws in a handler.
                simulation.in(Duration.ZERO, () -> simulation.observers().onLookup(history, id, outcome));
            }
        }

        @Override
        public void onNotAppended(long correlationId, Reason reason) {
            // The question failed, which says nothing about the command.
        }

        @Override
        public void onUnknown(long correlationId, Reason reason) {
            onNotAppended(correlationId, reason);
        }
    }
}
