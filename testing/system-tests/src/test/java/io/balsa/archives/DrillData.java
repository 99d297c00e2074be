package io.balsa.archives;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A drill of one node, which must stay a drill. */
final class DrillData extends QuotaData {
    private final @Nullable String historyFile;

    private DrillData(Archive archive, String directory, String answers, @Nullable String historyFile) {
        super(archive, directory, List.of(1), answers);
        this.historyFile = historyFile;
    }

    static DrillData ofCopy(Archive archive) {
        return new DrillData(archive, "drill-7", "drill.answers", "drill.history");
    }

    static DrillData ofBackup(Archive archive) {
        return new DrillData(archive, "drill-8", "backup.answers", null);
    }

    @Override
    String configuration(int member) {
        return name().replace("-", "") + ".conf";
    }

    @Override
    Path directory(int member) {
        return file(name());
    }

    @Override
    void checkHistory(Cluster cluster, boolean isWritten) throws IOException {
        checkStatus(cluster, "a drill");
        if (historyFile != null) {
            checkStatus(cluster, "history " + lines(historyFile).getFirst());
        }
    }
}
