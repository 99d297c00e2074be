package io.balsa.internal.snapshot;

import io.balsa.core.Raft;
import io.balsa.internal.eventloop.BackgroundTasks;
import java.io.Closeable;
import org.jspecify.annotations.Nullable;

/** Logs failures of snapshot work from a thread of its own: a logger may wait for a disk, and the loop must not. Any thread. */
final class Warnings {
    private Warnings() {}

    /** How a line names the replica. */
    static String nameOf(Raft raft) {
        int group = raft.envelope().groupId();
        return "node " + raft.envelope().nodeId() + (group == 0 ? "" : " of group " + group);
    }

    static void warn(System.Logger log, String message, @Nullable Throwable cause) {
        Thread.startVirtualThread(() -> log.log(System.Logger.Level.WARNING, message, cause));
    }

    static void error(System.Logger log, String message) {
        Thread.startVirtualThread(() -> log.log(System.Logger.Level.ERROR, message));
    }

    static void info(System.Logger log, String message) {
        Thread.startVirtualThread(() -> log.log(System.Logger.Level.INFO, message));
    }

    /** Closes a file off the loop, and warns when that fails. */
    static void closeOrWarn(System.Logger log, BackgroundTasks tasks, Closeable file) {
        tasks.submit(
                () -> {
                    file.close();
                    return file;
                },
                closed -> {},
                e -> warn(log, "the file of a snapshot could not be closed; check its disk: " + e, e));
    }
}
