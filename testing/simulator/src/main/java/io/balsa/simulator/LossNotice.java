package io.balsa.simulator;

/**
 * What a client was told after a recovery: the highest index that it had seen, and the last entry up to there that has survived.
 *
 * @hidden Internal, not part of the API.
 */
public record LossNotice(long seenIndex, long lastIndex, long lastTerm) {}
