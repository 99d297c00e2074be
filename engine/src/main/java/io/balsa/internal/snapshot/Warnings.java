package io.balsa.internal.snapshot;

import io.balsa.internal.core.Raft;
import io.balsa.internal.eventloop.BackgroundTasks;
import java.io.Closeable;

/** What the log lines of snapshot work share. Any thread. */
final class Warnings {
    private Warnings() {}

    /** How a line names the replica. */
    static String nameOf(Raft raft) {
        int group = raft.envelope().groupId();
        return "node " + raft.envelope().nodeId() + (group == 0 ? "" : " of group " + group);
    }

    /** Closes a file off the loop, and warns when that fails. */
    static void closeOrWarn(System.Logger log, BackgroundTasks tasks, Closeable file) {
        tasks.submit(
                () -> {
                    file.close();
                    return file;
                },
                closed -> {},
                e -> log.log(
                        System.Logger.Level.WARNING,
                        "the file of a snapshot could not be closed; check its disk: " + e,
                        e));
    }
}
