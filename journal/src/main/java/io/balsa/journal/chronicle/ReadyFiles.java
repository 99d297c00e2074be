package io.balsa.journal.chronicle;

import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** The files of the next segments, in order. The loop takes the first. One helper adds files, and may exchange one for another. */
final class ReadyFiles {
    /** A place is empty while its file is exchanged. The loop does not pass it. */
    private final Queue<Place> places = new ConcurrentLinkedQueue<>();

    private record Place(long segment, AtomicReference<@Nullable PreparedFile> file) {}

    /** The file that comes next, which stays here; null when there is none at the moment. Any thread. */
    @Nullable
    PreparedFile peek() {
        Place first = places.peek();
        return first == null ? null : first.file.get();
    }

    /** Takes the file that comes next; null when there is none at the moment. Loop thread. */
    @Nullable
    PreparedFile poll() {
        Place first = places.peek();
        PreparedFile file = first == null ? null : first.file.getAndSet(null);
        if (file != null) {
            places.poll();
        }
        return file;
    }

    int size() {
        return places.size();
    }

    void add(PreparedFile file) {
        places.add(new Place(file.segment(), new AtomicReference<>(file)));
    }

    /**
     * Takes out the first file that was never written, and keeps its place for {@link #replace} or {@link #removeFrom}. The very next file
     * stays, because the loop may need it at any moment.
     *
     * @return null when there is none
     */
    @Nullable
    PreparedFile withdrawNew() {
        for (Place place : places) {
            PreparedFile file = place.file.get();
            if (file != null && !file.isReused() && place != places.peek() && place.file.compareAndSet(file, null)) {
                return file;
            }
        }
        return null;
    }

    /** Puts a file in the place of the one that was withdrawn. */
    void replace(PreparedFile file) {
        for (Place place : places) {
            if (place.segment == file.segment()) {
                place.file.set(file);
            }
        }
    }

    /** Removes the places from a segment on, which the loop cannot reach. @return their files */
    List<PreparedFile> removeFrom(long segment) {
        List<PreparedFile> removed = new ArrayList<>();
        for (Place place : places) {
            PreparedFile file = place.segment < segment ? null : place.file.getAndSet(null);
            if (file != null) {
                removed.add(file);
            }
        }
        places.removeIf(place -> place.segment >= segment);
        return removed;
    }
}
