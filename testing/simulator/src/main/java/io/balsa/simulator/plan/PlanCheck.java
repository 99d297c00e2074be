package io.balsa.simulator.plan;

import io.balsa.internal.statemachine.RuleVersions;
import io.balsa.simulator.check.RepeatingTimers;
import java.lang.reflect.RecordComponent;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Whether a plan makes sense: its nodes exist, and its numbers are such as they can be. */
final class PlanCheck {
    private static final int ALL_PERCENT = 100;
    private static final String PERCENT = "percent";
    private static final Set<String> NODES = Set.of("node", "by", "crash");
    /** Where 0 stands for everybody, or for anybody. */
    private static final Set<String> ENDS = Set.of("from", "to", "successor", "of");

    private static final Set<String> POSITIVE = Set.of("bytesPerSecond", "everyMs", "perSecond", "callers");
    private static final Set<String> WORK = Set.of("costUs", "resultBytes");
    private static final Set<String> TIMERS = Set.of("timers", "timerUs", "periodMs", "spreadMs");
    /** Clocks go back, too. */
    private static final Set<Class<?>> MAY_BE_NEGATIVE = Set.of(ClockAction.Jump.class, ClockAction.Drift.class);

    private static final Set<Parameter> BOUNDED = Set.of(
            Parameter.NODES,
            Parameter.PAGE_CACHE,
            Parameter.TAIL_ENTRIES_LOG2,
            Parameter.STANDING_LOAD,
            Parameter.LEASE_DRIFT_PPM,
            Parameter.LEARNERS,
            Parameter.FIRST_VERSION);
    /** Where node 0 stands for the leader. */
    private static final Set<Class<?>> MAY_NAME_LEADER = Set.of(
            LifeAction.Pause.class,
            LifeAction.SlowApply.class,
            DiskAction.SlowSync.class,
            DiskAction.RunOutOfSpace.class);

    private PlanCheck() {}

    /** @throws IllegalArgumentException when the plan makes none; the message says why */
    static void check(Plan plan) {
        for (Parameter parameter : Parameter.values()) {
            check(parameter, plan.parameters().get(parameter));
        }
        int firstVersion = plan.parameters().get(Parameter.FIRST_VERSION);
        if (firstVersion != 0) {
            require(
                    firstVersion,
                    RuleVersions.CLUSTER_VERSION - 1,
                    Parameter.FIRST_VERSION.most(),
                    "first-version, unless it is 0,");
        }
        try {
            plan.parameters().options();
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("its parameters do not fit together: " + e.getMessage(), e);
        }
        int nodes = plan.parameters().get(Parameter.NODES);
        int safetyMs = plan.parameters().get(Parameter.SAFETY_MS);
        Nodes known = new Nodes(nodes, existing(plan, nodes));
        for (Plan.Timed timed : plan.actions()) {
            requireTime(timed, safetyMs);
            requireClocks(timed, plan.parameters().get(Parameter.LEASE_DRIFT_PPM));
            check(timed, known);
        }
    }

    /** Those that a plan may speak of. */
    private record Nodes(int atFirst, IntPredicate exist) {}

    /** Which nodes there are in the course of a plan whose cluster begins with so many: others join later. */
    static IntPredicate existing(Plan plan, int nodes) {
        int atFirst = plan.parameters().get(Parameter.NODES);
        TreeSet<Integer> joiners = new TreeSet<>();
        for (Plan.Timed timed : plan.actions()) {
            switch (timed.action()) {
                case MemberAction.Add add -> joiners.add(add.node());
                case MemberAction.AddLearner add -> joiners.add(add.node());
                case MemberAction.Replace replace -> joiners.add(replace.by());
                case MemberAction.Change change -> joiners.addAll(change.added());
                case MemberAction.ChangeFrom change -> joiners.addAll(change.added());
                default -> {}
            }
        }
        joiners.headSet(atFirst, true).clear();
        int learners = plan.parameters().get(Parameter.LEARNERS);
        return node -> node >= 1 && node <= nodes + learners || joiners.contains(node);
    }

    private static void check(Parameter parameter, int value) {
        boolean isPercent = parameter.word().endsWith(PERCENT);
        int lowest = Math.min(parameter.least(), parameter.simplest());
        int least = BOUNDED.contains(parameter) ? parameter.least() : Math.min(1, lowest);
        int most = isPercent ? ALL_PERCENT : BOUNDED.contains(parameter) ? parameter.most() : Integer.MAX_VALUE;
        require(value, least, most, parameter.word());
    }

    private static void require(long value, long least, long most, String name) {
        if (value < least || value > most) {
            String limit = most == Integer.MAX_VALUE ? least + " or more" : least + " to " + most;
            throw new IllegalArgumentException(name + " must be " + limit + ", not " + value);
        }
    }

    /** Once everything is healed, nothing is done to the cluster any more. */
    private static void requireTime(Plan.Timed timed, int safetyMs) {
        if (timed.atMs() > safetyMs) {
            throw new IllegalArgumentException("'" + timed + "' comes too late: everything is healed after " + safetyMs
                    + " ms; safety-ms=" + timed.atMs() + " or more behind the seed leaves time for it");
        }
    }

    /** With leases, clocks that keep to the bound: beyond it reads may be stale, as the configuration says. */
    private static void requireClocks(Plan.Timed timed, int leaseDriftPpm) {
        boolean isBeyond = timed.action() instanceof ClockAction.Leap
                || timed.action() instanceof ClockAction.Drift drift
                        && (drift.ppm() < 0 || drift.ppm() > leaseDriftPpm);
        if (leaseDriftPpm > 0 && isBeyond) {
            throw new IllegalArgumentException("'" + timed + "' breaks leases: use drift with ppm from 0 to "
                    + leaseDriftPpm + ", which is lease-drift-ppm, or leave that out");
        }
    }

    private static void check(Plan.Timed timed, Nodes nodes) {
        try {
            if (timed.action() instanceof LifeAction.Configure configure) {
                check(configure.setting(), configure.value());
            }
            long least = Long.MIN_VALUE;
            for (RecordComponent component : timed.action().getClass().getRecordComponents()) {
                Object value = Wording.read(component, timed.action());
                if (namesLeader(timed.action(), component.getName(), value)) {
                    continue;
                }
                check(
                        component.getName(),
                        value,
                        nodes,
                        MAY_BE_NEGATIVE.contains(timed.action().getClass()));
                if (component.getName().equals("minUs")) {
                    least = ((Number) value).longValue();
                } else if (component.getName().equals("maxUs") && ((Number) value).longValue() < least) {
                    throw new IllegalArgumentException("maxUs must be minUs or more");
                }
            }
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("'" + timed + "': " + e.getMessage(), e);
        }
    }

    private static void check(String name, Object value, Nodes nodes, boolean mayBeNegative) {
        if (value instanceof List<?> island) {
            island.forEach(node -> requireNode((Integer) node, nodes));
            require(island.stream().distinct().count(), island.size(), island.size(), "the number of different nodes");
        } else if (value instanceof Number number) {
            if (NODES.contains(name)) {
                requireNode(number.intValue(), nodes);
            } else if (ENDS.contains(name)) {
                requireEnd(number.intValue(), nodes);
            } else if (WORK.contains(name)) {
                require(number.longValue(), 0, Work.MOST, name);
            } else if (TIMERS.contains(name)) {
                require(number.longValue(), name.equals("spreadMs") ? 0 : 1, RepeatingTimers.MOST, name);
            } else if (name.equals(PERCENT)) {
                require(number.longValue(), 0, ALL_PERCENT, name);
            } else if (!mayBeNegative) {
                require(number.longValue(), POSITIVE.contains(name) ? 1 : 0, Integer.MAX_VALUE, name);
            }
        }
    }

    private static void requireNode(int node, Nodes nodes) {
        if (!nodes.exist().test(node)) {
            throw new IllegalArgumentException("there is no node " + node + "; this plan has nodes 1 to "
                    + nodes.atFirst()
                    + (node < 1 ? "" : ", and nodes=K behind its seed gives it more, or 'add node=" + node + "'"));
        }
    }

    /** Below 0 are the remote clients, and 0 stands for everybody. */
    private static void requireEnd(int end, Nodes nodes) {
        if (end > 0) {
            requireNode(end, nodes);
        }
    }

    /** What is left of an action when only some nodes exist; null when nothing is. */
    static @Nullable Action within(Action action, IntPredicate exists) {
        RecordComponent[] components = action.getClass().getRecordComponents();
        Object[] arguments = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            String name = components[i].getName();
            Object value = Wording.read(components[i], action);
            if (value instanceof List<?> island) {
                List<?> rest = island.stream()
                        .filter(node -> exists.test((Integer) node))
                        .toList();
                if (rest.isEmpty() && !island.isEmpty()) {
                    return null;
                }
                value = rest;
            } else if (NODES.contains(name) && !namesLeader(action, name, value) && !exists.test((Integer) value)
                    || ENDS.contains(name) && (Integer) value > 0 && !exists.test((Integer) value)) {
                return null;
            }
            arguments[i] = value;
        }
        return Wording.make(action.getClass(), arguments);
    }

    private static boolean namesLeader(Action action, String name, Object value) {
        return MAY_NAME_LEADER.contains(action.getClass()) && NODES.contains(name) && value.equals(0);
    }

    static Action renumbered(Action action, IntUnaryOperator numbers) {
        RecordComponent[] components = action.getClass().getRecordComponents();
        Object[] arguments = new Object[components.length];
        for (int i = 0; i < components.length; i++) {
            String name = components[i].getName();
            arguments[i] = switch (Wording.read(components[i], action)) {
                case List<?> nodes ->
                    nodes.stream()
                            .map(node -> numbers.applyAsInt((Integer) node))
                            .distinct()
                            .toList();
                case Integer node
                when node > 0 && (NODES.contains(name) || ENDS.contains(name)) -> numbers.applyAsInt(node);
                case Object other -> other;
            };
        }
        return Wording.make(action.getClass(), arguments);
    }
}
