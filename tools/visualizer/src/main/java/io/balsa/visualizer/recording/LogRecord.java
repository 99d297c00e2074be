package io.balsa.visualizer.recording;

import static java.util.stream.Collectors.joining;

import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.LongUnaryOperator;

/** The log of a node as its journal has it, and what of it changed. */
final class LogRecord {
    private static final int MOST_ENTRIES = 500;
    private static final int MOST_NAMED = 5;

    private final int node;
    /** What its disk ever held: after a lost truncation an old entry is there again. */
    private final Map<String, String> words = new TreeMap<>();

    /** Term by index. */
    private final NavigableMap<Long, Long> terms = new TreeMap<>();

    LogRecord(int node) {
        this.node = node;
    }

    void append(Moment moment, EntryFrame entry) {
        add(moment, entry.index(), entry.term(), EntryWords.ofRegisters(entry));
    }

    private void add(Moment moment, long index, long term, String text) {
        terms.put(index, term);
        words.put(index + "@" + term, text);
        moment.appended(node, index, term, text);
    }

    /** As many of the newest entries as a page keeps. */
    void tellAll(Moment all) {
        List<Long> newest = new ArrayList<>(
                terms.descendingKeySet().stream().limit(MOST_ENTRIES).toList());
        for (long index : newest.reversed()) {
            long term = terms.getOrDefault(index, 0L);
            add(all, index, term, words.getOrDefault(index + "@" + term, "?"));
        }
    }

    /** The leader's log has other entries from an index on. */
    void replaceFrom(Moment moment, long index) {
        Map.Entry<Long, Long> first = terms.ceilingEntry(index);
        if (first != null) {
            NavigableMap<Long, Long> later = terms.tailMap(first.getKey(), false);
            String named = later.entrySet().stream()
                    .limit(MOST_NAMED)
                    .map(this::wordsOf)
                    .collect(joining(", "));
            String more = " and " + later.size() + " more (" + named + (later.size() > MOST_NAMED ? ", ...)" : ")");
            moment.say("node " + node + " drops entry " + first.getKey() + " (" + wordsOf(first) + ") of term "
                    + first.getValue() + (later.isEmpty() ? "" : more) + ": the leader's log replaces "
                    + (later.isEmpty() ? "it" : "them") + " (§5.3)");
        }
        cutFrom(moment, index);
    }

    private String wordsOf(Map.Entry<Long, Long> entry) {
        return words.getOrDefault(entry.getKey() + "@" + entry.getValue(), "?");
    }

    /** A snapshot takes the place of the log. {@code committed}: the term of the entry that is committed at an index, or 0. */
    void install(Moment moment, long snapshotIndex, LongUnaryOperator committed) {
        moment.say("node " + node + " installs a snapshot of index " + snapshotIndex + " in place of its log");
        for (Map.Entry<Long, Long> entry : terms.entrySet()) {
            long term = committed.applyAsLong(entry.getKey());
            if (term != 0 && term != entry.getValue()) {
                replaceFrom(moment, entry.getKey());
                break;
            }
        }
        cutFrom(moment, 0);
    }

    void cutFrom(Moment moment, long index) {
        if (!terms.tailMap(index, true).isEmpty()) {
            terms.tailMap(index, true).clear();
            moment.truncated(node, index);
        }
    }

    /** A life begins with what the disk held. */
    void recover(Moment moment, Recovered recovered) {
        long index = recovered.firstIndex();
        while (index <= recovered.lastIndex() && terms.getOrDefault(index, 0L) == termAt(recovered, index)) {
            index++;
        }
        cutFrom(moment, index);
        for (; index <= recovered.lastIndex(); index++) {
            long term = termAt(recovered, index);
            add(moment, index, term, words.getOrDefault(index + "@" + term, "?"));
        }
    }

    private static long termAt(Recovered recovered, long index) {
        long term = 0;
        for (Recovered.TermRun run : recovered.runs()) {
            if (run.firstIndex() <= index) {
                term = run.term();
            }
        }
        return term;
    }
}
