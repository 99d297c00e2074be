package io.balsa.simulator.hosts;

import io.balsa.simulator.machine.Chance;

/** Draws settings, as lines of HOCON. The limits are small, so that groups take snapshots and the shared journal is compacted. */
final class HostSettings {
    private HostSettings() {}

    /** What a plan would set. */
    static String ofGroups(Chance chance) {
        return String.join(
                "\n",
                "balsa.raft { priority-transfer-delay = 2s, journal-stall-limit = 1s, max-append-bytes = 2KiB }",
                "balsa.raft.lease-clock-drift = " + pick(chance, "0ms", "0ms", "50ms"),
                "balsa.limits { max-command-length = 1KiB, submit-timeout = 2s, close-timeout = 2s }",
                "balsa.snapshots.min-log-bytes = " + pick(chance, "1KiB", "4KiB", "1MiB"),
                "");
    }

    /** What only hosts have. */
    static String ofHosts(Chance chance) {
        return String.join(
                "\n",
                "balsa.host { group-round-bytes = 2KiB, round-bytes = 8KiB, read-bytes = 8KiB, snapshot-bytes = 1KiB }",
                "balsa.host.retained-bytes = " + pick(chance, "8KiB", "32KiB"),
                "balsa.host.sleep-after = " + pick(chance, "10ms", "100ms", "300ms"),
                "balsa.host.move-rate = 0",
                "balsa.host.wake-rate = " + pick(chance, "50", "500", "4000"),
                "");
    }

    private static String pick(Chance chance, String... choices) {
        return choices[chance.below(choices.length)];
    }
}
