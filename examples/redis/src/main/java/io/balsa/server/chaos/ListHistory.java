package io.balsa.server.chaos;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a list with several writers is linearizable. Every append has an element of its own, so a read shows the order of all appends
 * before it, and no search is needed. Each operation is reported before it is sent and after it has ended. Thread-safe.
 */
public final class ListHistory {
    /** The key in a {@link HistoryFile}. */
    public final int number;

    /** For the elements 1, 2 and so on: the size of {@link #acknowledged} when the append began. */
    private final List<Integer> acknowledgedBefore = new ArrayList<>();

    private final List<Integer> acknowledged = new ArrayList<>();
    private final Set<Integer> refused = new HashSet<>();
    private List<Integer> longestRead = List.of();

    /** What had ended when a read began: so many acknowledged appends, and a read of that length. */
    public record Read(int acknowledged, int length) {}

    public ListHistory(int number) {
        this.number = number;
    }

    String key() {
        return "list:" + number;
    }

    /** How many appends were or may have been applied. */
    public synchronized int appends() {
        return acknowledgedBefore.size() - refused.size();
    }

    /** @return the element to append. Until its outcome is reported, it may appear at any time or never */
    public synchronized int beginAppend() {
        acknowledgedBefore.add(acknowledged.size());
        return acknowledgedBefore.size();
    }

    public synchronized void onAcknowledged(int element) {
        acknowledged.add(element);
    }

    public synchronized void onRefused(int element) {
        refused.add(element);
    }

    public synchronized Read beginRead() {
        return new Read(acknowledged.size(), longestRead.size());
    }

    /** @return why the read cannot have this result; null if it can */
    public synchronized @Nullable String endRead(Read read, List<Integer> elements) {
        String problem = problemWith(read, elements);
        if (problem != null) {
            return key() + " " + problem + ": " + elements;
        }
        if (elements.size() > longestRead.size()) {
            longestRead = elements;
        }
        return null;
    }

    private @Nullable String problemWith(Read read, List<Integer> elements) {
        for (int element : acknowledged.subList(0, read.acknowledged())) {
            if (!elements.contains(element)) {
                return "has lost the acknowledged append of " + element;
            }
        }
        int common = Math.min(elements.size(), longestRead.size());
        if (elements.size() < read.length() || !elements.subList(0, common).equals(longestRead.subList(0, common))) {
            return "contradicts another read, which gave " + longestRead;
        }
        Set<Integer> earlier = new HashSet<>();
        for (int element : elements) {
            if (element < 1 || element > acknowledgedBefore.size() || refused.contains(element)) {
                return "has " + element + ", which was refused or never sent";
            }
            if (!earlier.containsAll(acknowledged.subList(0, acknowledgedBefore.get(element - 1)))) {
                return "has " + element + " ahead of an append that was acknowledged before it was sent";
            }
            if (!earlier.add(element)) {
                return "has " + element + " twice";
            }
        }
        return null;
    }
}
