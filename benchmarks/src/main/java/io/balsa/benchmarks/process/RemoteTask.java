package io.balsa.benchmarks.process;

import io.balsa.benchmarks.engine.TemporaryCertificates;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.Members;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;

/**
 * The task of a node on another machine, which cannot read this one's files. It arrives as the first line of the node's input.
 *
 * @param certificates the node's temporary certificates by file name; empty without TLS
 */
record RemoteTask(NodeTask task, Map<String, String> certificates) {
    static RemoteTask of(NodeTask task) throws IOException {
        return new RemoteTask(task, TemporaryCertificates.read(Path.of(task.directory()), task.node() + 1));
    }

    /** Moves the task to temporary directories on this machine, which are deleted when the process exits. */
    NodeTask unpack() throws IOException {
        Path directory = Directories.temporary("node");
        TemporaryCertificates.write(directory, certificates);
        Members given = task.members();
        return new NodeTask(
                task.peer(),
                task.mode(),
                task.fsync(),
                task.payload(),
                directory.toString(),
                task.settings().replace(task.directory(), directory.toString()),
                task.stateBytes(),
                task.accounts(),
                task.hasNames(),
                task.network(),
                task.cost(),
                new Members(
                        given.hosts(),
                        given.ports(),
                        given.clientHost(),
                        Directories.forDrivers(directory).toString()),
                task.node());
    }
}
