package io.balsa.internal.statemachine;

import io.balsa.api.StateMachine;

/** Detects a state machine that schedules timers, but has the default {@code onTimer}, which ignores them. Any thread. */
public final class LostTimers {
    private static final ClassValue<Boolean> OVERRIDES_ON_TIMER = new ClassValue<>() {
        @Override
        protected Boolean computeValue(Class<?> type) {
            try {
                return type.getMethod("onTimer", long.class, long.class, long.class)
                                .getDeclaringClass()
                        != StateMachine.class;
            } catch (NoSuchMethodException e) {
                throw new LinkageError("onTimer", e);
            }
        }
    };

    private LostTimers() {}

    public static boolean isHandledBy(StateMachine stateMachine) {
        return OVERRIDES_ON_TIMER.get(stateMachine.getClass());
    }

    public static String describe(StateMachine stateMachine, long timer) {
        return stateMachine.getClass().getName() + " schedules timer " + timer
                + ", but does not override onTimer(long timer, long index, long clusterTimeMs), so nothing happens at"
                + " the deadline. Override that method";
    }
}
