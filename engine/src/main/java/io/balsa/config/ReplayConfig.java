package io.balsa.config;

/**
 * {@code balsa.divergence.accept-changed-replay}, which {@code reference.conf} explains.
 *
 * @hidden Internal, not part of the API.
 */
public record ReplayConfig(int acceptance) {
    static ReplayConfig read(SectionReader in) {
        return new ReplayConfig(in.integer("accept-changed-replay", 0, Integer.MAX_VALUE - 1));
    }
}
