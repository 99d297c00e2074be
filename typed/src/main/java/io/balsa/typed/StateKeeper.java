package io.balsa.typed;

import io.balsa.api.StateInspector;
import io.balsa.api.StateSnapshot;
import io.balsa.typed.internal.state.FrozenCopy;
import io.balsa.typed.internal.state.IterationOrder;
import io.balsa.typed.internal.state.Part;
import io.balsa.typed.internal.state.ReadBack;
import io.balsa.typed.internal.state.Sharing;
import io.balsa.typed.internal.state.StateHash;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** Takes the snapshots and hashes of a {@link TypedStateMachine}. Event loop. */
final class StateKeeper<S> implements StateInspector {
    private static final System.Logger LOG = System.getLogger("io.balsa.typed");
    /** A state up to this part of the heap may be in memory three times: as it is, encoded, and read back. */
    private static final long LARGE_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 16, 256 << 20);

    private final DualCodec<S> codec;
    private final Supplier<S> state;
    /** Null for an application's own codec, whose types are unknown. */
    private final @Nullable Part root;

    private final boolean hasOwnHash;
    private boolean isUnderTest;
    private volatile boolean isCopyRefused;
    private volatile boolean isStreamingRefused;

    /**
     * @param hasOwnHash whether the application overrides {@code stateHash()}
     * @throws IllegalArgumentException if a snapshot cannot hold the present state
     */
    StateKeeper(DualCodec<S> codec, Supplier<S> state, boolean hasOwnHash) {
        this.codec = codec;
        this.state = state;
        this.root = codec.isBuiltIn() ? Part.of(codec.type) : null;
        this.hasOwnHash = hasOwnHash;
        try {
            checkInitialState();
        } catch (IOException e) {
            throw new IllegalArgumentException("a snapshot cannot hold the initial state: " + e.getMessage(), e);
        }
    }

    private void checkInitialState() throws IOException {
        codec.write(state.get(), OutputStream.nullOutputStream());
        if (root != null) {
            ReadBack readBack = new ReadBack(root, Long.MAX_VALUE);
            readBack.expect(state.get());
            if (readBack.hasUnusualCollection()) {
                readBack.compare(codec.read(new ByteArrayInputStream(codec.encode(state.get()))));
            }
        }
    }

    @Override
    public long hashFormat() {
        return root == null || hasOwnHash ? 0 : StateHash.formatOf(root);
    }

    @Override
    public PendingHash beginHash(BooleanSupplier isOutOfTime) {
        return StateHash.beginUntil(Objects.requireNonNull(root), state.get(), isOutOfTime);
    }

    @Override
    public Collection<Object> mutableParts() {
        return root == null ? List.of() : Sharing.mutableParts(root, state.get());
    }

    @Override
    public void enableTestChecks() {
        isUnderTest = true;
    }

    /** In the simulator, fails if a decoded command would iterate differently in another JVM. */
    <C> void checkCommand(DualCodec<C> commands, C command) {
        if (isUnderTest && commands.isBuiltIn()) {
            IterationOrder.requireStable(Part.of(commands.type), command);
        }
    }

    /** A checksum of the encoded state; never 0. */
    long checksum() {
        CRC32C checksum = new CRC32C();
        try {
            codec.write(state.get(), new CheckedOutputStream(OutputStream.nullOutputStream(), checksum));
        } catch (IOException e) {
            throw new UncheckedIOException("the state cannot be encoded", e);
        }
        return checksum.getValue() + 1;
    }

    StateSnapshot snapshot(Supplier<@Nullable S> copier) {
        return snapshot(copier, LARGE_BYTES);
    }

    StateSnapshot snapshot(Supplier<@Nullable S> copier, long largeBytes) {
        S copy = isCopyRefused ? null : copier.get();
        try {
            return root == null ? ofUnknownTypes(copy) : ofKnownTypes(root, copy, new ReadBack(root, largeBytes));
        } catch (IOException | RuntimeException e) {
            return _ -> {
                throw new IOException("the state cannot be encoded: " + e.getMessage(), e);
            };
        }
    }

    private StateSnapshot ofUnknownTypes(@Nullable S copy) {
        return new Verified(copy == null ? encodeNow() : out -> codec.write(copy, out), false, codec::read);
    }

    private StateSnapshot ofKnownTypes(Part part, @Nullable S copy, ReadBack readBack) throws IOException {
        S live = state.get();
        StateSnapshot.Verifier check = written -> {
            if (readBack.isLarge()) {
                readBack.compareInPieces(codec.partReader(written));
            } else {
                readBack.compare(codec.read(written));
            }
        };
        if (Sharing.isImmutable(part, live)) {
            return new Verified(out -> writeFrozen(live, readBack, out), false, check);
        }
        S frozen = FrozenCopy.of(part, live);
        if (frozen != null) {
            readBack.expectCopyOf(live);
            return new Verified(out -> writeTables(frozen, readBack, out), false, check);
        }
        if (copy != null) {
            String shared = Sharing.findShared(part, live, copy);
            if (shared == null) {
                readBack.expectCopyOf(live);
                return new Verified(out -> writeFrozen(copy, readBack, out), false, check);
            }
            refuseCopy("copyForSnapshot() returns the mutable " + shared + " of the state, or a view of it");
        }
        readBack.expect(live);
        return readBack.isLarge() && !isStreamingRefused
                ? new Verified(streamFromLoop(live), true, check)
                : new Verified(encodeNow(), false, check);
    }

    /** A state machine that wraps this snapshot in its own may have another thread write it, while commands change the state. */
    private StateSnapshot streamFromLoop(S live) {
        Thread loop = Thread.currentThread();
        return out -> {
            if (!Thread.currentThread().equals(loop)) {
                isStreamingRefused = true;
                throw new IOException("the snapshot that wraps this typed state does not forward isWrittenByLoop(),"
                        + " so from now on the state is encoded in memory");
            }
            codec.write(live, out);
        };
    }

    /** Only the encoding happens on the event loop; another thread waits for the disk. */
    private StateSnapshot encodeNow() {
        byte[] bytes = codec.encode(state.get());
        return out -> out.write(bytes);
    }

    /** On the thread that writes the snapshot. */
    private void writeFrozen(S frozen, ReadBack readBack, OutputStream out) throws IOException {
        readBack.expect(frozen);
        if (!readBack.isFaithful()) {
            String problem = "copyForSnapshot() returns a value that differs from the state, or changes later";
            refuseCopy(problem);
            throw new IOException(problem);
        }
        codec.write(frozen, out);
    }

    /** On the thread that writes the snapshot. The copy was built as a restore would build it, so a difference is the state's fault. */
    private void writeTables(S frozen, ReadBack readBack, OutputStream out) throws IOException {
        readBack.expect(frozen);
        if (!readBack.isFaithful()) {
            throw new IOException(
                    "the snapshot would not restore the state. Look for a record whose constructor changes"
                            + " a component, and for an element that was changed while it was in a set");
        }
        codec.write(frozen, out);
    }

    /** A node goes on without copies, because without snapshots its log would fill the disk. */
    private void refuseCopy(String problem) {
        String message = problem + ". Copy every mutable part, or keep the large parts in a Table";
        if (isUnderTest) {
            throw new AssertionError(message);
        }
        isCopyRefused = true;
        // A logger may wait for a disk, and the loop must not.
        Thread.startVirtualThread(() -> LOG.log(
                System.Logger.Level.ERROR,
                message + ". The copy is refused, and from now on the event loop pauses to encode each snapshot"));
    }

    private record Verified(StateSnapshot content, boolean isWrittenByLoop, Verifier check) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            content.writeTo(out);
        }

        @Override
        public Verifier verifier() {
            return written -> {
                try {
                    check.verify(written);
                } catch (IOException | RuntimeException e) {
                    throw new IOException("the snapshot would not restore the state: " + e.getMessage(), e);
                }
            };
        }
    }
}
