package io.balsa.server.chaos;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Stream;

/** Watches the data directory of a running process for the moments at which a power cut is most dangerous. One thread. */
final class PowerCutTiming {
    /** More than the files that {@link Chaos#POWER_CUT_SETTINGS} lets the journal prepare ahead, so the writer has reached a reused one. */
    private static final int REUSES = 3;

    private final File directory;
    private final Map<FileId, String> segmentNames = new HashMap<>();
    private int reuses;

    /** The inode alone is not enough: a new file can get that of a deleted one. */
    private record FileId(Object inode, FileTime created) {}

    PowerCutTiming(Path directory) {
        this.directory = directory.toFile();
    }

    /** Poll this: a reuse shows as a file that an earlier call saw as another segment. */
    boolean overwritesOldSegments() {
        for (File segment : filesIn(directory)
                .filter(file -> file.getName().endsWith(".cq4"))
                .toList()) {
            try {
                BasicFileAttributes file = Files.readAttributes(segment.toPath(), BasicFileAttributes.class);
                String before = segmentNames.put(new FileId(file.fileKey(), file.creationTime()), segment.getName());
                if (before != null && !before.equals(segment.getName())) {
                    reuses++;
                }
            } catch (IOException purgedMeanwhile) {
                continue;
            }
        }
        return reuses >= REUSES;
    }

    boolean writesSnapshot() {
        return filesIn(directory)
                .map(File::getName)
                .anyMatch(name -> name.endsWith(".writing") || name.endsWith(".receiving"));
    }

    /** Unlike {@link Files#walk}, this tolerates files that disappear. */
    private static Stream<File> filesIn(File file) {
        File[] children = file.listFiles();
        return children == null ? Stream.of(file) : Arrays.stream(children).flatMap(PowerCutTiming::filesIn);
    }
}
