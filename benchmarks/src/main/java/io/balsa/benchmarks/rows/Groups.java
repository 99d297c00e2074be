package io.balsa.benchmarks.rows;

import io.balsa.benchmarks.groups.GroupsRun;
import io.balsa.benchmarks.machine.Directories;
import java.nio.file.Path;

/** Many groups on three hosts: creation, idle cost, throughput, a blocked group, and SIGKILL of a host. */
final class Groups implements Rows.Row {
    @Override
    public void run(RowRun run) throws Exception {
        Path directory = Directories.temporary("groups");
        try {
            GroupsRun.run(run.options().spec(directory), run.options().groupsPlan(), run.findings());
        } finally {
            Directories.delete(directory);
        }
    }
}
