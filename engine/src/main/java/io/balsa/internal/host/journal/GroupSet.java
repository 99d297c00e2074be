package io.balsa.internal.host.journal;

import java.util.ArrayList;
import java.util.List;

/** A set of groups in the order of insertion. Membership is a bit in the group, so adding one neither hashes nor allocates. */
final class GroupSet {
    /** A journal has one set of each kind. */
    enum Kind {
        EVEN_ROUND,
        ODD_ROUND,
        LOG_SINCE_COPY,
        ANY_SINCE_WHOLE_COPY,
        NOTE_SINCE_WHOLE_COPY,
        AWAITS_COPY
    }

    private final List<GroupJournal> groups = new ArrayList<>();
    private final int bit;

    GroupSet(Kind kind) {
        bit = 1 << kind.ordinal();
    }

    void add(GroupJournal group) {
        if (!contains(group)) {
            group.sets |= bit;
            groups.add(group);
        }
    }

    boolean contains(GroupJournal group) {
        return (group.sets & bit) != 0;
    }

    List<GroupJournal> list() {
        return groups;
    }

    void clear() {
        for (int i = 0; i < groups.size(); i++) {
            groups.get(i).sets &= ~bit;
        }
        groups.clear();
    }
}
