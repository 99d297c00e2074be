package io.balsa.benchmarks.peer;

/**
 * What a node in a process of its own has done so far.
 *
 * @param cpuNs processor time of all threads of that process
 * @param applied commands; 0 if it cannot be asked
 * @param leaderSinceNs as {@link Node#leaderSinceNs}
 */
public record NodeWork(long cpuNs, long applied, long leaderSinceNs) {}
