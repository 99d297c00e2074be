package io.balsa.testing;

import io.balsa.codec.EntryType;
import io.balsa.spi.EntryFrame;
import io.balsa.spi.Recovered;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.TermRuns;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** The entries on a {@link MemoryDisk}, and what must stay known of those that were purged before them. One thread. */
final class MemoryLog {
    private final List<byte[]> frames = new ArrayList<>();
    private final List<Recovered.ConfigurationEntry> configurations = new ArrayList<>();
    private final TermRuns runs = new TermRuns();
    private final EntryFrame frame = new EntryFrame();
    private long firstIndex = 1;
    private long timeMs;

    void add(List<byte[]> added) {
        for (byte[] bytes : added) {
            frame.wrap(new UnsafeBuffer(bytes), 0);
            runs.append(frame.index(), frame.term());
            timeMs = frame.clusterTimeMs();
            if (frame.type() == EntryType.CONFIGURATION) {
                byte[] payload = new byte[frame.length()];
                frame.buffer().getBytes(frame.offset(), payload);
                configurations.add(new Recovered.ConfigurationEntry(frame.index(), payload));
            }
            frames.add(bytes);
        }
    }

    void truncateFrom(long index) {
        frames.subList(at(index), frames.size()).clear();
        runs.truncateFrom(index);
        configurations.removeIf(entry -> entry.index() >= index);
    }

    /** The newest configuration before that index stays: it is in force there. */
    void purgeBefore(long index) {
        long first = index > lastIndex()
                ? lastIndex() + 1
                : frames.isEmpty() ? firstIndex : view(at(index)).index();
        frames.subList(0, at(first)).clear();
        firstIndex = first;
        runs.purgeBefore(first - 1);
        while (configurations.size() > 1 && configurations.get(1).index() < first) {
            configurations.removeFirst();
        }
    }

    boolean wouldLoseEntriesAfter(SnapshotHead head) {
        return head.index() < firstIndex - 1 || head.index() < lastIndex() && runs.termAt(head.index()) == head.term();
    }

    void beginAfter(SnapshotHead head) {
        frames.clear();
        firstIndex = head.index() + 1;
        runs.truncateFrom(0);
        runs.append(head.index(), head.term());
        timeMs = Math.max(timeMs, head.clusterTimeMs());
        configurations.clear();
        if (head.configurationIndex() > 0) {
            configurations.add(new Recovered.ConfigurationEntry(head.configurationIndex(), head.configuration()));
        }
    }

    private int at(long index) {
        int low = 0;
        int high = frames.size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (view(middle).lastIndex() < index) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        return low;
    }

    private EntryFrame view(int at) {
        return frame.wrap(new UnsafeBuffer(frames.get(at)), 0);
    }

    List<byte[]> entries() {
        return List.copyOf(frames);
    }

    long firstIndex() {
        return firstIndex;
    }

    long lastIndex() {
        return frames.isEmpty() ? firstIndex - 1 : view(frames.size() - 1).lastIndex();
    }

    /** What a life finds that has that incarnation, term, vote and position. */
    Recovered recovered(Recovered life) {
        return new Recovered(
                life.incarnation(),
                life.term(),
                life.votedFor(),
                firstIndex,
                lastIndex(),
                life.position(),
                timeMs,
                runs.between(firstIndex - 1, lastIndex()),
                configurations,
                null);
    }

    /** Entries of that range, at most that many bytes of them but at least one. */
    List<byte[]> copy(long fromIndex, long toIndex, int maxBytes) {
        List<byte[]> copy = new ArrayList<>();
        int bytes = 0;
        for (int at = at(fromIndex); at < frames.size() && view(at).index() <= toIndex; at++) {
            byte[] entry = frames.get(at);
            bytes += entry.length;
            if (!copy.isEmpty() && bytes > maxBytes) {
                break;
            }
            copy.add(entry);
        }
        return copy;
    }
}
