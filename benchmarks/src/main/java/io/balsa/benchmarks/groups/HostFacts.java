package io.balsa.benchmarks.groups;

/**
 * The state of a host and its process at one moment.
 *
 * @param threads of the platform
 */
record HostFacts(
        int replicas,
        int leaders,
        int asleep,
        int moving,
        int leaderless,
        int stopped,
        long turns,
        long framesDropped,

        int threads,
        long descriptors) {}
