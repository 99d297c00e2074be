package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import io.balsa.spi.JournalRepair;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** Decides with what state each group starts, from the log and the {@link SecondCopy}. Writes nothing. */
final class GroupRecovery {
    private final SortedMap<Integer, GroupState> states;
    private final boolean isCopyAhead;
    private boolean isDamaged;
    private @Nullable Survey survey;

    GroupRecovery(Journal underlying, LogPass pass, Tombstones tombstones, LogSize size) {
        // From here on a read reports a hole instead of failing.
        JournalRepair damage = underlying.repair();
        long firstBlock = underlying.recovered().firstIndex();
        long lastBlock = underlying.recovered().lastIndex();
        VoteFiles copy = VoteFiles.load(underlying);
        Replay replay = new Replay(tombstones, size);
        LongEntries longEntries = new LongEntries(underlying, replay);
        pass.run(longEntries);
        isDamaged = damage != null && damage.found() > 0;
        isCopyAhead = copy != null && (copy.header().isAhead() || copy.header().block() > lastBlock);
        if (copy == null) {
            requireUndamaged();
            states = replay.liveGroups(firstBlock);
        } else {
            tombstones.addAll(copy.tombstones());
            copy.groups().keySet().removeIf(tombstones::contains);
            states = replay.states();
            isDamaged |= !replay.incompleteGroups(firstBlock).isEmpty();
            compareWith(copy);
        }
        longEntries.requireNoneIn(states);
        if (isDamaged || states.values().stream().anyMatch(state -> state.floor() != null)) {
            survey = new Survey(isDamaged && copy != null ? copy : VoteFiles.of(states, lastBlock), states, firstBlock);
            pass.run(survey);
            states.clear();
            states.putAll(survey.decide());
            isDamaged = true;
        }
    }

    private void requireUndamaged() {
        if (isDamaged) {
            throw new JournalException(
                    "the host's journal is damaged, and so is the second copy of its votes in the files "
                            + VoteFiles.WHOLE + " and " + VoteFiles.RECENT
                            + "; readmit or replace this host, see docs/repair.md");
        }
    }

    /** A lost tail is no damage: the page cache may have held it, or the power failed while the host was closed. */
    private void compareWith(VoteFiles copy) {
        if (isCopyAhead && !isDamaged) {
            copy.groups()
                    .forEach((groupId, group) -> states.computeIfAbsent(groupId, any -> new GroupState())
                            .adoptPromises(group.promises()));
        }
        isDamaged |= !states.keySet().containsAll(copy.groups().keySet());
    }

    SortedMap<Integer, GroupState> states() {
        return states;
    }

    /** Null unless the group has a floor. */
    @Nullable
    GroupSalvage salvageOf(int groupId) {
        return survey == null ? null : survey.salvageOf(groupId);
    }

    boolean isCopyAhead() {
        return isCopyAhead;
    }

    /** Whether a replay may not arrive at these states, so that they must be written again. */
    boolean differsFromLog() {
        return isDamaged || isCopyAhead;
    }
}
