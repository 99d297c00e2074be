package io.balsa.redis.script;

/**
 * What one run of a script may take. When it is used up, the script fails.
 *
 * @param timeNs      from its start to its end
 * @param memoryBytes that it may hold at a time: strings, tables, its reply and its writes
 */
public record ScriptLimits(long timeNs, long memoryBytes) {}
