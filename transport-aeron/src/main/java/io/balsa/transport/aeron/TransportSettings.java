package io.balsa.transport.aeron;

import io.balsa.config.SectionReader;

/**
 * The keys of {@code balsa.transport} that the public records of {@link AeronConfig} have no component for, because their shapes are
 * frozen. A new key goes here. {@code reference.conf} explains the keys.
 */
record TransportSettings(boolean detectsClosedPorts, int maxOpening, long openingLeaseNs, int spareHeadroom) {
    /** The defaults of {@code reference.conf}, for an {@link AeronConfig} that a program builds from its parts. */
    static final TransportSettings DEFAULT = new TransportSettings(true, 8, 3_000_000_000L, 24);

    static TransportSettings read(SectionReader in) {
        return new TransportSettings(
                in.flag("links.detect-closed-ports"),
                in.integer("links.max-opening", 1, 65_536),
                in.durationNs("links.opening-lease", 100_000_000, 3_600_000_000_000L),
                in.integer("links.spare-headroom", 0, 65_536));
    }
}
