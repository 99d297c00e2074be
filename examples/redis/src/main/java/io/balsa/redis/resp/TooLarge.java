package io.balsa.redis.resp;

/**
 * Why a request was read to its end without being kept.
 *
 * @param part  of the request that is too large
 * @param size  what it has, as far as it is known: words or bytes
 * @param limit most that {@link RequestLimits} allows
 */
public record TooLarge(Part part, long size, int limit) {
    /** What has a limit. */
    public enum Part {
        /** The number of words. */
        ARGUMENTS,
        /** The length of one word. */
        VALUE,
        /** The length of all. */
        REQUEST
    }
}
