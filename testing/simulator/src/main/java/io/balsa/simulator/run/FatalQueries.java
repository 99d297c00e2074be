package io.balsa.simulator.run;

import io.balsa.simulator.Node;
import io.balsa.simulator.NodeObserver;
import io.balsa.simulator.Registers;
import io.balsa.simulator.SimClient;
import io.balsa.simulator.Simulation;
import io.balsa.simulator.machine.Link;
import io.balsa.simulator.plan.Demand;
import io.balsa.simulator.plan.LivenessException;
import io.balsa.simulator.plan.LoadAction.FatalQuery;
import io.balsa.simulator.plan.Plan;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Performs {@link FatalQuery}, and demands that each such query ends one member at most. */
final class FatalQueries implements NodeObserver {
    /** The low byte of their registers, which are never written. */
    private static final int MARK = 101;

    /** With shorter steps the watchdog would consult the real heap, and the run would not be deterministic. */
    private static final Duration STEP = Duration.ofMillis(100);

    private final Simulation simulation;
    private final Map<Long, Duration> durations = new LinkedHashMap<>();
    private final Map<Long, Node> victims = new LinkedHashMap<>();
    private @Nullable SimClient client;

    /** Before the stage is made, which must know every remote client. @param group its number on its hosts, from 0 */
    FatalQueries(Simulation simulation, Plan plan, int group) {
        this.simulation = simulation;
        if (group == 0 && plan.actions().stream().anyMatch(timed -> timed.action() instanceof FatalQuery)) {
            client = simulation.remoteClient();
            simulation.observe(this);
        }
    }

    boolean send(FatalQuery action) {
        if (client == null) {
            return false;
        }
        long key = (durations.size() + 1L) << Byte.SIZE | MARK;
        durations.put(key, Duration.ofMillis(action.ms()));
        client.query(Registers.read(key));
        return true;
    }

    @Override
    public void onQuery(Node node, DirectBuffer query, int offset, int length) {
        long key = length == Long.BYTES ? query.getLong(offset, ByteOrder.LITTLE_ENDIAN) : 0;
        if (!(durations.get(key) instanceof Duration duration)) {
            return;
        }
        node.watchQuery();
        for (long step = duration.dividedBy(STEP); step > 0; step--) {
            node.compute(STEP);
            node.watchQuery();
        }
        node.compute(Duration.ofMillis(duration.toMillis() % STEP.toMillis()));
        // A simulated turn always runs to its end, so the result is lost instead of never being made.
        Link link = simulation.network().link(node.id(), (int)
                -Objects.requireNonNull(client).id());
        double loss = link.loss();
        link.loss(1);
        simulation.in(Duration.ZERO, () -> link.loss(loss));
        simulation.in(duration, () -> end(node, key));
    }

    private void end(Node node, long key) {
        node.crash();
        Demand.A_QUERY_ENDS_ONE_MEMBER.in(simulation).judge();
        if (victims.put(key, node) instanceof Node first) {
            throw new LivenessException(
                    Demand.A_QUERY_ENDS_ONE_MEMBER,
                    "one query has ended " + first + " and then " + node + "; " + simulation.where());
        }
    }
}
