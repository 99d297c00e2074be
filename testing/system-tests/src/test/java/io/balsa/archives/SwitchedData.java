package io.balsa.archives;

import static io.balsa.archives.Expect.balsa;

import io.balsa.Replay;
import io.balsa.api.Identity;
import io.balsa.journal.replay.StoredLog;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Two sites after {@code member switch}, which this build switches back. */
final class SwitchedData extends QuotaData {
    SwitchedData(Archive archive) {
        super(archive, "switched", BOTH_SITES, "switched.answers");
    }

    @Override
    String configuration(int member) {
        return "switched" + member + ".conf";
    }

    @Override
    Path directory(int member) {
        return file("switched-" + member);
    }

    /** The log has a repeated request for a session, which must not open a second one. */
    @Override
    boolean checkReplays() throws IOException {
        List<String> opened = new ArrayList<>();
        Replay.Listener listener = new Replay.Listener() {
            @Override
            public void onSessionOpened(long session, @Nullable Identity owner, long index, long clusterTimeMs) {
                opened.add(session + " " + (owner == null ? "without an owner" : owner.name()));
            }
        };
        try (var log = StoredLog.open(file("switched-6"))) {
            Replay.of(log).committedUpTo(Long.MAX_VALUE).listener(listener).run(new Quota());
        }
        Expect.lines("sessions.answers", lines("sessions.answers"), List.of(opened.toString()));
        return true;
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) {
        checkVoters(cluster, isWritten ? FIRST_SITE : SECOND_SITE);
    }

    @Override
    void write(Cluster cluster) {
        balsa("member", "switch", "--config", cluster.file(1), 1, 2, 3);
        super.write(cluster);
    }
}
