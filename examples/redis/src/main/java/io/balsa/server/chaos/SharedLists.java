package io.balsa.server.chaos;

import io.balsa.server.chaos.HistoryFile.Type;
import io.balsa.server.chaos.KeyClient.NotApplied;
import io.balsa.server.chaos.KeyClient.OutcomeUnknown;
import java.util.ArrayList;
import java.util.List;

/** The list-append workload: all workers append to and read the same few lists, and a full list is replaced by a new one. Thread-safe. */
final class SharedLists {
    static final int ACTIVE = 3;
    private static final int APPENDS_PER_LIST = 64;

    private final Findings findings;
    private final HistoryFile file;
    private final List<ListHistory> all = new ArrayList<>();
    private final List<ListHistory> active = new ArrayList<>();

    SharedLists(Findings findings, HistoryFile file) {
        this.findings = findings;
        this.file = file;
        while (active.size() < ACTIVE) {
            active.add(newList());
        }
    }

    /** @param slot below {@link #ACTIVE} */
    synchronized ListHistory active(int slot) {
        if (active.get(slot).appends() >= APPENDS_PER_LIST) {
            active.set(slot, newList());
        }
        return active.get(slot);
    }

    synchronized List<ListHistory> all() {
        return List.copyOf(all);
    }

    Caller newCaller() {
        return new Caller();
    }

    private ListHistory newList() {
        all.add(new ListHistory(all.size()));
        return all.getLast();
    }

    /** Performs, checks and records the operations of one thread. */
    final class Caller {
        private int process = file.newProcess();

        void append(KeyClient client, ListHistory list) throws NotApplied, OutcomeUnknown {
            int element = list.beginAppend();
            file.append(process, Type.INVOKE, list.number, element);
            try {
                client.append(list.key(), element);
            } catch (NotApplied e) {
                list.onRefused(element);
                file.append(process, Type.FAIL, list.number, element);
                throw e;
            } catch (OutcomeUnknown e) {
                findings.doubts.increment();
                file.append(process, Type.INFO, list.number, element);
                process = file.newProcess();
                throw e;
            }
            file.append(process, Type.OK, list.number, element);
            list.onAcknowledged(element);
            findings.acknowledged.increment();
        }

        /** @param occasion begins the text of a violation */
        void read(KeyClient client, ListHistory list, String occasion) throws NotApplied, OutcomeUnknown {
            ListHistory.Read read = list.beginRead();
            file.read(process, Type.INVOKE, list.number, null);
            List<Integer> elements;
            try {
                elements = client.list(list.key());
            } catch (NotApplied | OutcomeUnknown e) {
                file.read(process, Type.FAIL, list.number, null);
                throw e;
            }
            file.read(process, Type.OK, list.number, elements);
            String problem = list.endRead(read, elements);
            if (problem != null) {
                findings.violation(occasion + problem);
            }
        }
    }
}
