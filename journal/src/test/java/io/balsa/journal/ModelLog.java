package io.balsa.journal;

import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import io.balsa.spi.SnapshotHead;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** What a journal should hold, as plain lists; drives a journal with random writes and remembers every state it went through. */
final class ModelLog {
    /** What a journal holds after one write; {@code firstIndex} is that of the first entry, whether it was purged or not. */
    record State(long term, int votedFor, long firstIndex, List<String> entries, long position) {
        long lastIndex() {
            return firstIndex + entries.size() - 1;
        }

        List<String> entriesFrom(long index) {
            return entries.subList((int) (index - firstIndex), entries.size());
        }
    }

    /** Begins each command of a batch but the first, so that every state knows the edges of its entries. */
    private static final String CONTINUES = "+";

    private final List<State> history = new ArrayList<>();
    private long purged = 1;

    ModelLog(long position) {
        history.add(new State(0, 0, 1, List.of(), position));
    }

    State last() {
        return history.getLast();
    }

    List<State> history() {
        return history;
    }

    /** A crash left that state: what came later never happened. */
    void restart(State survived, long position) {
        history.clear();
        history.add(
                new State(survived.term(), survived.votedFor(), survived.firstIndex(), survived.entries(), position));
    }

    /** One random write to the journal and to the model. */
    void write(Journal journal, Random random) {
        int kind = random.nextInt(40);
        if (kind < 4) {
            vote(journal, random);
        } else if (kind < 8 && last().lastIndex() >= lowest()) {
            truncate(journal, random);
        } else if (kind == 8) {
            beginAnew(journal, random);
        } else {
            append(journal, random);
        }
    }

    private long lowest() {
        return Math.max(purged, last().firstIndex());
    }

    private void vote(Journal journal, Random random) {
        long term = last().term() + 1;
        int votedFor = random.nextInt(4);
        long position = journal.storeVote(term, votedFor);
        history.add(new State(term, votedFor, last().firstIndex(), last().entries(), position));
    }

    private void truncate(Journal journal, Random random) {
        long from = Math.max(lowest(), last().lastIndex() - random.nextInt(8));
        from = edgeAtOrBefore(from);
        long position = journal.truncateFrom(from);
        remember(last().firstIndex(), last().entries().subList(0, (int) (from - last().firstIndex())), position);
    }

    private long edgeAtOrBefore(long index) {
        long edge = index;
        while (edge > last().firstIndex()
                && edge <= last().lastIndex()
                && last().entriesFrom(edge).getFirst().startsWith(CONTINUES)) {
            edge--;
        }
        return edge;
    }

    private void append(Journal journal, Random random) {
        EntryBatch batch = EntryBatch.from(last().lastIndex() + 1);
        List<String> entries = new ArrayList<>(last().entries());
        for (int count = 1 + random.nextInt(4); count > 0; count--) {
            // Zeros at the end of sectors are what a torn record looks like too.
            String payload = (random.nextBoolean() ? "x" : "\0").repeat(random.nextInt(700)) + random.nextInt(1000);
            String[] commands = new String[random.nextBoolean() ? 1 : 1 + random.nextInt(6)];
            Arrays.setAll(commands, at -> at == 0 ? payload : CONTINUES + "\0".repeat(random.nextInt(40)));
            if (commands.length == 1) {
                batch.commands(last().term(), commands);
            } else {
                batch.batch(last().term(), commands);
            }
            entries.addAll(List.of(commands));
        }
        remember(last().firstIndex(), entries, batch.appendTo(journal));
    }

    /** Behind a snapshot of another leader, somewhere in the log or beyond its end. */
    private void beginAnew(Journal journal, Random random) {
        vote(journal, random);
        long index = lowest() + random.nextInt((int) (last().lastIndex() - lowest()) + 20);
        long position = journal.beginAfter(new SnapshotHead(index, last().term(), index, index, new byte[9], 1));
        remember(index + 1, List.of(), position);
    }

    private void remember(long firstIndex, List<String> entries, long position) {
        history.add(new State(last().term(), last().votedFor(), firstIndex, List.copyOf(entries), position));
    }

    /** Purges some of what is before the given position's entries. */
    void purge(Journal journal, Random random, long durable) {
        long safe = history.stream()
                .filter(state -> state.position() >= durable)
                .mapToLong(State::lastIndex)
                .min()
                .orElse(0);
        if (safe > purged) {
            purged = edgeAtOrBefore(purged + random.nextInt((int) (safe - purged) + 1));
            journal.purgeBefore(purged);
        }
    }
}
