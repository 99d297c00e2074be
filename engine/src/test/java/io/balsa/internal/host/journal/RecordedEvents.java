package io.balsa.internal.host.journal;

import java.util.ArrayList;
import java.util.List;

/** The groups that a shared journal has reported, in order. */
final class RecordedEvents implements SharedJournal.Events {
    final List<Integer> progress = new ArrayList<>();
    final List<Integer> snapshotsWanted = new ArrayList<>();

    @Override
    public void onProgress(int groupId) {
        progress.add(groupId);
    }

    @Override
    public void onSnapshotWanted(int groupId) {
        snapshotsWanted.add(groupId);
    }
}
