package io.balsa.archives;

import static io.balsa.archives.Expect.balsa;

import java.nio.file.Path;

/** Undoes the promotion of {@link ForkedData}: the stopped voters are resumed, and the learners have their data from before it. */
final class ResumedData extends QuotaData {
    private ResumedData(Archive archive) {
        super(archive, "resumed", BOTH_SITES, "lost.answers");
    }

    /** Copies the directories, before other clusters start on them. */
    static ResumedData copyOf(Archive archive) {
        ResumedData data = new ResumedData(archive);
        for (int id : BOTH_SITES) {
            data.copy((FIRST_SITE.contains(id) ? "switched-" : "node-") + id, "resumed-" + id);
        }
        return data;
    }

    @Override
    Path directory(int member) {
        return folder.resolve("resumed-" + member);
    }

    @Override
    void prepare(Cluster cluster) {
        ForkedData.STOPPED.forEach(id -> balsa("recover", "--config", cluster.file(id), "--resume", "--yes"));
    }

    @Override
    ContinuousBackup continuousBackup() {
        return ContinuousBackup.of("followed");
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) {
        checkVoters(cluster, SECOND_SITE);
    }
}
