package io.balsa.config;

import java.util.Set;

/**
 * {@code balsa.security.feed-readers}, which {@code reference.conf} explains. Unlike {@link SecurityConfig}, it is read only at the start.
 *
 * @param readers names of clients, as in an {@code Identity}
 * @hidden Internal, not part of the API.
 */
public record FeedAccessConfig(Set<String> readers) {
    /** Only the role {@code operate} may read the feed. */
    public static final FeedAccessConfig DEFAULT = new FeedAccessConfig(Set.of());

    static FeedAccessConfig read(SectionReader in) {
        Set<String> readers = Set.copyOf(in.texts("feed-readers", "[audit, backup]", in.isReread()));
        for (String name : readers) {
            // A mistake here must not keep a running process from reloading its certificates and denied names.
            if (DeniedNames.isNoName(name) && !in.isReread()) {
                in.reject(
                        "feed-readers",
                        Typing.quoted(name)
                                + " is not a name; write only the NAME of balsa://CLUSTER/client/NAME/ROLE");
            }
        }
        return new FeedAccessConfig(readers);
    }
}
