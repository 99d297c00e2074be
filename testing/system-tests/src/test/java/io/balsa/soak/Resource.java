package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.stream.IntStream;

/** What must level off, and the rule that judges it. */
enum Resource {
    HEAP("heap, KiB", 512),
    NATIVE_MEMORY("native memory, KiB", 8192),
    SHARED_MEMORY("shared memory, KiB", 8192),
    DESCRIPTORS("descriptors", 8),
    THREADS("threads", 2),
    DISK("disk, KiB", 2048);

    static final int MIN_SAMPLES = 32;

    private static final int LATE_ALLOWANCES = 4;

    final String title;

    /** The growth from one quarter of the samples to the next that counts as noise. It is absolute, so a longer run finds slower leaks. */
    final int allowance;

    Resource(String title, int allowance) {
        this.title = title;
        this.allowance = allowance;
    }

    /** Whether it belongs to the machine, and so outlasts a restart. */
    boolean outlastsProcess() {
        return this == SHARED_MEMORY || this == DISK;
    }

    /**
     * The first quarter is a warm-up. After it, one step up is normal, as when a member first leads. Two in a row that leave the range of the
     * noise are a leak, and so is a last quarter far above every earlier sample.
     */
    boolean levelsOff(long[] samples) {
        long[] medians = medians(samples);
        long earlierPeak =
                Arrays.stream(samples, 0, samples.length * 3 / 4).max().orElseThrow();
        boolean growsSteadily = medians[2] - medians[1] > allowance
                && medians[3] - medians[2] > allowance
                && percentile(samples, 3, 25) > percentile(samples, 1, 75);
        return !growsSteadily && medians[3] - earlierPeak <= (long) LATE_ALLOWANCES * allowance;
    }

    /** Of the four quarters. A median ignores the peaks and dips during faults. */
    static long[] medians(long[] samples) {
        assertThat(samples).as("the samples").hasSizeGreaterThanOrEqualTo(MIN_SAMPLES);
        return IntStream.range(0, 4).mapToLong(i -> percentile(samples, i, 50)).toArray();
    }

    private static long percentile(long[] samples, int quarter, int percent) {
        long[] part = Arrays.copyOfRange(samples, samples.length * quarter / 4, samples.length * (quarter + 1) / 4);
        Arrays.sort(part);
        return part[part.length * percent / 100];
    }
}
