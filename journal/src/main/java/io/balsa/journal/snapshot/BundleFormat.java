package io.balsa.journal.snapshot;

import io.balsa.spi.SnapshotHead;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A <em>bundle</em> holds the small snapshots of {@link #GROUPS} consecutive groups of a host. Each generation of it is itself a snapshot, in a
 * store of its own, with the generation as its index. Its state has, for each group and newest first:
 *
 * <pre>
 * group id (4), and then head, state, sessions and timers, each after its length (4)
 * </pre>
 */
public final class BundleFormat {
    /** Part of the format. */
    public static final int GROUPS = 128;

    private BundleFormat() {}

    /** The id under which a host's store has the bundle of a group. It is negative, unlike those of groups. */
    public static int idOf(int groupId) {
        return -1 - groupId / GROUPS;
    }

    static SnapshotHead headOf(long generation) {
        return new SnapshotHead(generation, 0, 0, 0, new byte[0], 0);
    }

    static void write(Map<Integer, List<SmallSnapshot>> groups, OutputStream out) throws IOException {
        ByteBuffer block = SnapshotFormat.buffer();
        for (Map.Entry<Integer, List<SmallSnapshot>> group : groups.entrySet()) {
            for (SmallSnapshot snapshot : group.getValue()) {
                // Its id and the head's length take the end of the room for a block's header.
                int start = SnapshotFormat.BLOCK_HEADER - 2 * Integer.BYTES;
                int headLength = SnapshotFormat.putHead(snapshot.head(), block);
                block.putInt(start, group.getKey()).putInt(start + Integer.BYTES, headLength);
                for (byte[] section : List.of(snapshot.state(), snapshot.sessions(), snapshot.timers())) {
                    block.putInt(section.length).put(section);
                }
                out.write(block.array(), start, block.position() - start);
            }
        }
    }

    /** Decodes the state of a generation, once all of it has proved intact. @return by group id, newest first */
    public static SortedMap<Integer, List<SmallSnapshot>> read(InputStream state) throws IOException {
        ByteBuffer source = ByteBuffer.wrap(state.readAllBytes()).order(ByteOrder.LITTLE_ENDIAN);
        SortedMap<Integer, List<SmallSnapshot>> groups = new TreeMap<>();
        while (source.hasRemaining()) {
            int groupId = source.getInt();
            SnapshotHead head =
                    SnapshotFormat.readHead(ByteBuffer.wrap(section(source)).order(ByteOrder.LITTLE_ENDIAN));
            groups.computeIfAbsent(groupId, _ -> new ArrayList<>())
                    .add(new SmallSnapshot(head, section(source), section(source), section(source)));
        }
        return groups;
    }

    private static byte[] section(ByteBuffer source) {
        byte[] bytes = new byte[source.getInt()];
        source.get(bytes);
        return bytes;
    }

    /** The newest intact generation in a folder, as a host would take it; empty for none. The host may run, and replace generations meanwhile. */
    static SortedMap<Integer, List<SmallSnapshot>> readNewest(Folder folder, Consumer<String> warnings)
            throws IOException {
        Set<Path> tried = new HashSet<>();
        for (Path file = folder.next(tried); file != null; file = folder.next(tried)) {
            try (SnapshotInUse opened = new SnapshotInUse(file, () -> {})) {
                return read(new StateStream(opened, opened.blocks().head()));
            } catch (DamagedSnapshot damage) {
                if (Files.exists(file)) {
                    warnings.accept(damage.getMessage());
                }
            } catch (IOException failure) {
                if (Files.exists(file)) {
                    throw failure;
                }
            }
        }
        return new TreeMap<>();
    }
}
