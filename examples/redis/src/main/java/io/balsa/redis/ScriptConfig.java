package io.balsa.redis;

/**
 * What scripts may take. Nothing of it is replicated: a script runs on the node that got it.
 *
 * @param timeoutNs        how long one may run, and be tried again because its keys changed
 * @param memoryBytes      that one run may hold at a time
 * @param cacheBytes       of all compiled scripts, about
 * @param totalMemoryBytes that all running scripts may hold together; 0 for a tenth of the heap
 * @param processors       how many long-running scripts compute at a time; 0 for half of the processors
 */
public record ScriptConfig(long timeoutNs, long memoryBytes, long cacheBytes, long totalMemoryBytes, int processors) {}
