package io.balsa.internal.client;

import io.balsa.api.Reason;
import io.balsa.internal.platform.FailureLog;

/** What happens to calls beside their outcome, for whoever counts it. */
public interface CallEvents {
    /** A call ended without being applied, or without anybody knowing. Any thread. */
    void onRefused(Reason reason);

    /** A caller's handler threw: nobody else will ever see it. Loop thread. */
    void onHandlerFailed(Throwable thrown);

    /** Counts nothing, and logs some of what handlers throw. */
    static CallEvents logged() {
        return new CallEvents() {
            private final FailureLog log = new FailureLog(CallEvents.class.getName());
            private long failures;

            @Override
            public void onRefused(Reason reason) {}

            @Override
            public void onHandlerFailed(Throwable thrown) {
                failures++;
                log.failed("an outcome handler threw", failures, thrown);
            }
        };
    }
}
