package io.balsa.internal.snapshot;

import io.balsa.config.SnapshotConfig;
import io.balsa.internal.eventloop.BackgroundTasks;
import io.balsa.spi.SnapshotHead;
import io.balsa.spi.SnapshotStore;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * How a node keeps snapshots.
 *
 * @param restored  what the state machine reflects at the start; null for nothing
 * @param elsewhere runs what waits for the disk
 * @param tasks     run there, and report to the loop
 */
public record SnapshotSetup(
        SnapshotStore store,
        @Nullable SnapshotHead restored,
        SnapshotConfig config,
        Executor elsewhere,
        BackgroundTasks tasks) {}
