package io.balsa.internal.membership;

import io.balsa.spi.Plausible;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The identity of a history, and the comparison of two (Rule 83). A bootstrap, a restore or a drill gives a log its origin. Each recovery keeps
 * that, and adds a fork. A restore is the first fork of its log, because it also takes the terms from clocks.
 * Members go by this, and clients by the {@link Lineage}. Releases before 0.7.0 recorded no forks, so {@link TermGaps} stand in for them.
 *
 * @param origin a {@link HistoryId}
 * @param forks  oldest first, so the parent of each is the one before it
 * @param term   of the node or the entry whose history this is
 */
public record Timeline(long origin, List<Fork> forks, long term) {
    /** How one history relates to another. */
    public enum Order {
        SAME,
        /** The other was recovered from it. */
        OLDER,
        NEWER,
        /** They have different origins, or were recovered separately from one history. */
        UNRELATED
    }

    /**
     * One recovery, or the restore that began the log.
     *
     * @param name      above 0
     * @param lastIndex of the last entry that it shares with its parent, which has {@code lastTerm}
     * @param firstTerm no member of this history is in an earlier term
     * @param replacesParent whether it may stop the members of its parent (Rule 85)
     */
    public record Fork(long name, long lastIndex, long lastTerm, long firstTerm, boolean replacesParent) {
        private static final int PARTS = 5;

        /** The name of every restore, which its origin identifies. Those of recoveries have 32 bits. */
        static final long RESTORE = 1L << Integer.SIZE;

        public Fork {
            if (name <= 0 || !Plausible.isCount(lastIndex) || lastTerm < 0 || firstTerm <= lastTerm) {
                throw new IllegalArgumentException("no recovery has the name " + name + " and the term " + firstTerm);
            }
        }

        static String encode(List<Fork> forks) {
            return forks.stream().map(Fork::encode).collect(Collectors.joining(" "));
        }

        private String encode() {
            return Long.toHexString(name) + "/" + lastIndex + "/" + lastTerm + "/" + firstTerm + "/" + replacesParent;
        }

        static List<Fork> decodeAll(String text) {
            return Arrays.stream(text.split(" "))
                    .filter(word -> !word.isEmpty())
                    .map(Fork::decode)
                    .toList();
        }

        private static Fork decode(String word) {
            String[] parts = word.split("/", -1);
            if (parts.length < PARTS) {
                throw new IllegalArgumentException(word + " describes no recovery");
            }
            return new Fork(
                    Long.parseLong(parts[0], 16),
                    Long.parseLong(parts[1]),
                    Long.parseLong(parts[2]),
                    Long.parseLong(parts[3]),
                    Boolean.parseBoolean(parts[4]));
        }
    }

    public Timeline {
        forks = List.copyOf(forks);
    }

    /** The history of an entry or a node of which only the origin and the term are known. The origin may be {@link HistoryId#UNKNOWN}. */
    public static Timeline of(long origin, long term) {
        return new Timeline(origin, List.of(), term);
    }

    /** How this history relates to the other. */
    public Order compare(Timeline other) {
        if (HistoryId.differ(origin, other.origin)) {
            return Order.UNRELATED;
        }
        if (name() == other.name()) {
            return forks.isEmpty() ? byTerms(term, other.term) : Order.SAME;
        }
        Fork theirs = other.forkAfter(name());
        if (theirs != null) {
            return compareWithDescendant(theirs, other.term);
        }
        Fork own = forkAfter(other.name());
        Order reverse = own == null ? Order.UNRELATED : other.compareWithDescendant(own, term);
        return reverse == Order.OLDER ? Order.NEWER : reverse;
    }

    /**
     * The forks say that this is the parent. Only without a fork of its own does its term show whether it has one that it does not know of:
     * after a recovery, the clock of any survivor can raise the term by any amount.
     */
    private Order compareWithDescendant(Fork next, long descendantTerm) {
        if (!forks.isEmpty()) {
            return Order.OLDER;
        }
        if (term < next.firstTerm()) {
            return TermGaps.separates(next.lastTerm(), term) ? Order.UNRELATED : Order.OLDER;
        }
        // A member that has not learned the name of its history yet, or one of a recovery by an earlier release.
        boolean isNear = byTerms(term, descendantTerm) == Order.SAME;
        return isNear ? Order.SAME : Order.UNRELATED;
    }

    private static Order byTerms(long term, long otherTerm) {
        if (TermGaps.separates(term, otherTerm)) {
            return Order.OLDER;
        }
        return TermGaps.separates(otherTerm, term) ? Order.NEWER : Order.SAME;
    }

    /** Whether the members of this history must stop for the other: every recovery between the two is known, and was meant to replace it. */
    public boolean isReplacedBy(Timeline other) {
        Fork next = other.forkAfter(name());
        return next != null
                && HistoryId.isNamed(origin)
                && HistoryId.isNamed(other.origin)
                && compare(other) == Order.OLDER
                && (!forks.isEmpty() || !TermGaps.separates(term, next.lastTerm()))
                && other.forks.stream().dropWhile(fork -> !fork.equals(next)).allMatch(Fork::replacesParent);
    }

    /** The recovery that ended the history of that name; null if that is no ancestor of this one. */
    public @Nullable Fork forkAfter(long ancestor) {
        long parent = 0;
        for (Fork fork : forks) {
            if (parent == ancestor) {
                return fork;
            }
            parent = fork.name();
        }
        return null;
    }

    /** The recovery that decided how much of the log before that fork is kept: a later one, if the log had no entry from a leader in between. */
    public Fork deciding(Fork fork) {
        return forks.stream()
                .filter(later -> later.lastTerm() < fork.firstTerm())
                .toList()
                .getLast();
    }

    /** Of the last recovery; 0 if none is recorded. */
    public long name() {
        return forks.isEmpty() ? 0 : forks.getLast().name();
    }

    /** For people: the origin, and the name of the last recovery. */
    public String text() {
        String root = HistoryId.isNamed(origin) ? HistoryId.text(origin) : "unnamed";
        return isRecovered() ? root + "/" + Long.toHexString(name()) : root;
    }

    private boolean isRecovered() {
        return !forks.isEmpty() && name() != Fork.RESTORE;
    }

    /** The {@link #text}, and how the history began. */
    public String describe() {
        String drill = HistoryId.isDrill(origin) ? "a drill, " : "";
        if (!isRecovered()) {
            String how = drill.isEmpty() ? "restored, or recovered before 0.7.0" : drill + "restored from a backup";
            return text() + (TermGaps.separates(0, term) ? " (" + how + "; now in term " + term + ")" : "");
        }
        Fork last = forks.getLast();
        String parent = new Timeline(origin, forks.subList(0, forks.size() - 1), term).text();
        return text() + " (" + drill + "recovered " + (drill.isEmpty() ? "from " + parent + " " : "") + "after index "
                + last.lastIndex() + " of term " + last.lastTerm() + ", first term " + last.firstTerm() + ")";
    }

    /** One line of ASCII. */
    public String encode() {
        return (Long.toHexString(origin) + " " + term + " " + Fork.encode(forks)).strip();
    }

    /** @throws IllegalArgumentException if {@link #encode} has not made that */
    public static Timeline decode(String text) {
        String[] parts = text.split(" ", 3);
        if (parts.length < 2) {
            throw new IllegalArgumentException(text + " describes no history");
        }
        return new Timeline(
                Long.parseUnsignedLong(parts[0], 16),
                Fork.decodeAll(parts.length == 2 ? "" : parts[2]),
                Long.parseLong(parts[1]));
    }
}
