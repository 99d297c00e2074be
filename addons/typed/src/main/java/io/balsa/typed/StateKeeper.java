package io.balsa.typed;

import io.balsa.api.StateInspector;
import io.balsa.api.StateSnapshot;
import io.balsa.spi.CarrierSafeLogger;
import io.balsa.typed.internal.state.FrozenCopy;
import io.balsa.typed.internal.state.IterationOrder;
import io.balsa.typed.internal.state.Part;
import io.balsa.typed.internal.state.ReadBack;
import io.balsa.typed.internal.state.Sharing;
import io.balsa.typed.internal.state.SizeProbe;
import io.balsa.typed.internal.state.StateHash;
import io.balsa.typed.internal.state.TableFinder;
import io.balsa.typed.internal.table.Loan;
import io.balsa.typed.internal.table.ReadOnlyScope;
import io.balsa.typed.internal.table.Tables;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;

/** Takes the snapshots and hashes of a {@link TypedStateMachine}. Event loop, or another thread while applying pauses. */
final class StateKeeper<S> implements StateInspector {
    private static final System.Logger LOG = new CarrierSafeLogger("io.balsa.typed");
    /** A state up to this part of the heap may be in memory three times: as it is, encoded, and read back. */
    private static final long LARGE_BYTES = Math.min(Runtime.getRuntime().maxMemory() / 16, 256 << 20);

    /** About 65,000 values, which the loop copies, or hashes and encodes, within a few milliseconds. */
    private static final long LOOP_BYTES = 2 << 20;

    private final DualCodec<S> codec;
    private final Supplier<S> state;
    /** Null for an application's own codec, whose types are unknown. */
    private final @Nullable Part root;

    private final boolean hasOwnHash;
    private final boolean hidesTables;
    private boolean isUnderTest;
    private @Nullable TableFinder testedTables;
    private boolean canPause;
    private boolean allowsPages;
    private boolean hasOutgrownLoop;
    private volatile boolean isCopyRefused;
    private volatile boolean isStreamingRefused;

    /** @param hasOwnHash whether the application overrides {@code stateHash()} */
    StateKeeper(DualCodec<S> codec, Supplier<S> state, boolean hasOwnHash) {
        this.codec = codec;
        this.state = state;
        this.root = codec.isBuiltIn() ? Part.of(codec.type) : null;
        this.hasOwnHash = hasOwnHash;
        this.hidesTables = root != null && codec.writesBinary && FrozenCopy.hidesTables(root);
    }

    /** Otherwise commands would wait while the first snapshot loads and links its code. */
    void prepareSnapshots() {
        if (root != null
                && hidesTables
                && FrozenCopy.declaresTable(root)
                && !SizeProbe.mutablePartsExceed(root, state.get(), LOOP_BYTES)) {
            snapshot(() -> null).close();
        }
    }

    /**
     * A copy that shares nothing mutable with an initial state, because other state machines may get the same object.
     *
     * @throws IllegalArgumentException if a snapshot cannot hold it
     */
    S copyOfInitial(S initial) {
        try {
            return checkedCopyOf(initial);
        } catch (IOException e) {
            throw new IllegalArgumentException("a snapshot cannot hold the initial state: " + e.getMessage(), e);
        }
    }

    private S checkedCopyOf(S initial) throws IOException {
        if (root == null) {
            ByteArrayOutputStream bytes = new ByteArrayOutputStream();
            codec.write(initial, bytes);
            return codec.read(new ByteArrayInputStream(bytes.toByteArray()));
        }
        codec.write(initial, OutputStream.nullOutputStream());
        ReadBack readBack = new ReadBack(root, Long.MAX_VALUE, !codec.writesBinary);
        readBack.expect(initial);
        if (readBack.isSuspect()) {
            readBack.compare(codec.read(new ByteArrayInputStream(codec.encode(initial))));
        }
        S copy = FrozenCopy.independentOf(root, initial);
        readBack.requireSameHash(copy);
        return copy;
    }

    /** Goes by the types, because a restored replica has other collections than one that has applied the commands. */
    @Nullable
    String obstacleToUndo() {
        return root == null ? "the state has a codec of its own, and so unknown parts" : root.findMutableBesideTables();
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
    public long ownHashOf(LongSupplier stateHash) {
        try (var _ = ReadOnlyScope.open("stateHash")) {
            return stateHash.getAsLong();
        }
    }

    @Override
    public void enablePauses() {
        canPause = !isStreamingRefused;
    }

    @Override
    public void allowPages(boolean isAllowed) {
        allowsPages = isAllowed;
    }

    @Override
    public void enableTestChecks() {
        isUnderTest = true;
        testedTables = root == null ? null : new TableFinder(root);
        onStateChanged();
    }

    boolean isUnderTest() {
        return isUnderTest;
    }

    /** Changes with the state, whichever hash the replicas compare. */
    long fingerprint() {
        try {
            return root == null ? checksum() : beginHash(() -> false).finish();
        } catch (RuntimeException reportedByTheNextSnapshot) {
            return 0;
        }
    }

    /** A test has few rows, but must show what happens to many: a large table calls their constructors at each read. */
    void onStateChanged() {
        if (testedTables != null) {
            testedTables.forEach(state.get(), Tables::holdAsLarge);
        }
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
        try {
            return root == null ? ofUnknownTypes(copier.get()) : ofKnownTypes(root, copier, largeBytes);
        } catch (IOException | RuntimeException e) {
            return _ -> {
                throw new IOException("the state cannot be encoded: " + e.getMessage(), e);
            };
        }
    }

    private StateSnapshot ofUnknownTypes(@Nullable S copy) throws IOException {
        if (copy != null || !canPause) {
            return new Verified(copy == null ? encodeNow() : out -> codec.write(copy, out), null, codec::read);
        }
        ByteArrayOutputStream small = hasOutgrownLoop ? null : encodeIfSmall();
        return small == null
                ? ofLiveState((out, _) -> codec.write(state.get(), out), codec::read)
                : new Verified(small::writeTo, null, codec::read);
    }

    /** Only its codec knows how large a state of unknown types is. */
    private @Nullable ByteArrayOutputStream encodeIfSmall() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try {
            codec.write(state.get(), new OutputStream() {
                @Override
                public void write(int b) throws IOException {
                    write(new byte[] {(byte) b}, 0, 1);
                }

                @Override
                public void write(byte[] more, int offset, int length) throws IOException {
                    if ((long) bytes.size() + length > LOOP_BYTES) {
                        hasOutgrownLoop = true;
                        throw new IOException("too large for the event loop");
                    }
                    bytes.write(more, offset, length);
                }
            });
        } catch (IOException | RuntimeException e) {
            if (!hasOutgrownLoop) {
                throw e;
            }
        }
        return hasOutgrownLoop ? null : bytes;
    }

    private StateSnapshot ofKnownTypes(Part part, Supplier<@Nullable S> copier, long largeBytes) throws IOException {
        S live = state.get();
        ReadBack readBack = new ReadBack(part, largeBytes, !codec.writesBinary);
        StateSnapshot.Verifier check = written -> verify(readBack, written);
        boolean asPages = allowsPages;
        if (asPages && hidesTables) {
            readBack.streamPages();
        }
        StateSnapshot direct = out -> {
            readBack.expect(live);
            codec.write(live, out, asPages);
        };
        if (canPause && SizeProbe.mutablePartsExceed(part, live, LOOP_BYTES)) {
            return ofLiveState(
                    (out, resume) -> {
                        StateSnapshot copy = detach(part, copier, readBack, asPages);
                        if (copy != null) {
                            resume.run();
                        }
                        Objects.requireNonNullElse(copy, direct).writeTo(out);
                    },
                    check);
        }
        StateSnapshot detached = detach(part, copier, readBack, asPages);
        if (detached != null) {
            return new Verified(detached, null, check);
        }
        if (!isStreamingRefused && SizeProbe.exceeds(part, live, canPause ? LOOP_BYTES : largeBytes)) {
            return ofLiveState((out, _) -> direct.writeTo(out), check);
        }
        readBack.expect(live);
        return new Verified(encodeNow(), null, check);
    }

    /** A snapshot that later commands do not change; null if only encoding gives one. Visits all mutable parts. */
    private @Nullable StateSnapshot detach(
            Part part, Supplier<@Nullable S> copier, ReadBack readBack, boolean asPages) {
        S live = state.get();
        if (Sharing.isImmutable(part, live)) {
            return out -> writeFrozen(live, readBack, out, asPages);
        }
        Loan loan = new Loan(hidesTables);
        S frozen;
        try {
            frozen = FrozenCopy.of(part, live, loan);
            if (frozen != null) {
                readBack.expectCopyOf(live);
            }
        } catch (RuntimeException e) {
            loan.close();
            throw e;
        }
        if (frozen != null) {
            return new Borrowed(out -> writeTables(frozen, readBack, out, asPages), loan);
        }
        loan.close();
        S copy = isCopyRefused ? null : copier.get();
        if (copy != null) {
            String shared = Sharing.findShared(part, live, copy);
            if (shared == null) {
                readBack.expectCopyOf(live);
                return out -> writeFrozen(copy, readBack, out, asPages);
            }
            refuseCopy("copyForSnapshot() returns the mutable " + shared + " of the state, or a view of it");
        }
        return null;
    }

    private void verify(ReadBack readBack, InputStream written) throws IOException {
        if (readBack.isLarge()) {
            readBack.compareInPieces(codec.partReader(written));
        } else {
            readBack.compare(codec.read(written));
        }
        readBack.requireRoom(this);
    }

    /** A state machine that wraps this snapshot in its own may have another thread write it, while commands change the state. */
    private StateSnapshot ofLiveState(StateSnapshot.Pausing writer, StateSnapshot.Verifier check) {
        Thread loop = Thread.currentThread();
        StateSnapshot onLoop = out -> {
            if (!Thread.currentThread().equals(loop)) {
                isStreamingRefused = true;
                throw new IOException("the snapshot that wraps this typed state does not forward isWrittenByLoop(),"
                        + " so from now on the state is encoded in memory");
            }
            writer.writeTo(out, () -> {});
        };
        return new Verified(onLoop, writer, check);
    }

    /** Only the encoding happens on the event loop; another thread waits for the disk. */
    private StateSnapshot encodeNow() {
        byte[] bytes = codec.encode(state.get());
        return out -> out.write(bytes);
    }

    /** On the thread that writes the snapshot. */
    private void writeFrozen(S frozen, ReadBack readBack, OutputStream out, boolean asPages) throws IOException {
        readBack.expect(frozen);
        if (!readBack.isFaithful()) {
            String problem = "copyForSnapshot() returns a value that differs from the state, or changes later";
            refuseCopy(problem);
            throw new IOException(problem);
        }
        codec.write(frozen, out, asPages);
    }

    /** On the thread that writes the snapshot. The copy was built as a restore would build it, so a difference is the state's fault. */
    private void writeTables(S frozen, ReadBack readBack, OutputStream out, boolean asPages) throws IOException {
        readBack.expect(frozen);
        if (!readBack.isFaithful()) {
            throw new IOException(
                    "the snapshot would not restore the state. Look for a record whose constructor changes"
                            + " a component, and for an element that was changed while it was in a set");
        }
        codec.write(frozen, out, asPages);
    }

    /** A node goes on without copies, because without snapshots its log would fill the disk. */
    private void refuseCopy(String problem) {
        String message = problem + ". Copy every mutable part, or keep the large parts in a Table";
        if (isUnderTest) {
            throw new AssertionError(message);
        }
        isCopyRefused = true;
        LOG.log(
                System.Logger.Level.ERROR,
                message + ". The copy is refused, and from now on applying pauses for each snapshot");
    }

    private record Borrowed(StateSnapshot content, Loan loan) implements StateSnapshot {
        @Override
        public void writeTo(OutputStream out) throws IOException {
            try (loan) {
                loan.requireOpen();
                content.writeTo(out);
            }
        }

        @Override
        public void close() {
            loan.close();
        }
    }

    private record Verified(StateSnapshot content, @Nullable Pausing pausing, Verifier check) implements StateSnapshot {
        @Override
        public boolean isWrittenByLoop() {
            return pausing != null;
        }

        @Override
        public void writeTo(OutputStream out) throws IOException {
            content.writeTo(out);
        }

        @Override
        public void close() {
            content.close();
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
