package io.balsa.benchmarks.cluster;

import io.balsa.benchmarks.peer.Choice;
import java.util.List;
import java.util.Locale;

/** The members on which {@code bench commit} makes its calls. */
enum CallerPlace {
    LEADER("a caller on the leader"),
    FOLLOWER("a caller on a follower"),
    ALL("callers on all members");

    private final String description;

    CallerPlace(String description) {
        this.description = description;
    }

    /** @throws IllegalArgumentException if there is no such place */
    static CallerPlace of(String word) {
        return Choice.of("place", word, List.of(values()), place -> place.name().toLowerCase(Locale.ROOT));
    }

    String description() {
        return description;
    }

    <N> List<N> among(List<N> members, N leader) {
        return switch (this) {
            case LEADER -> List.of(leader);
            case FOLLOWER ->
                members.stream()
                        .filter(member -> !member.equals(leader))
                        .limit(1)
                        .toList();
            case ALL -> members;
        };
    }
}
