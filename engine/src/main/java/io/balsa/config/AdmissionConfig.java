package io.balsa.config;

import java.util.concurrent.TimeUnit;

/**
 * {@code balsa.admission}. {@code reference.conf} explains the key.
 *
 * @hidden Internal, not part of the API.
 */
public record AdmissionConfig(long queueDelayNs) {
    /** As in {@code reference.conf}. */
    public static final AdmissionConfig DEFAULT = read(SectionReader.ofDefaults("engine", "balsa.admission"));

    static AdmissionConfig read(SectionReader in) {
        return new AdmissionConfig(
                in.durationNs("queue-delay", TimeUnit.MILLISECONDS.toNanos(1), TimeUnit.HOURS.toNanos(1)));
    }
}
