package io.balsa.archives;

import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/** An unpacked archive. It records which files were asked for, so that no answer, backup or data directory goes unchecked. */
final class Archive {
    private static final String SUFFIX = ".tgz";
    private static final String DESCRIPTIONS = "README|.*\\.(conf|schema|java)";

    private final Path root;
    private final List<Path> files;
    private final Set<Path> used = ConcurrentHashMap.newKeySet();

    private Archive(Path root) throws IOException {
        this.root = root;
        try (Stream<Path> paths = Files.walk(root)) {
            files = paths.filter(Files::isRegularFile).sorted().toList();
        }
    }

    static Archive unpack(Path file, Path work) throws IOException {
        String name = file.getFileName().toString();
        if (!name.endsWith(SUFFIX)) {
            throw new IOException("the directory must hold only " + SUFFIX + " files");
        }
        Path root = Files.createDirectory(work.resolve(name.substring(0, name.length() - SUFFIX.length())));
        Program tar = Program.of("tar", "-xzf", file.toAbsolutePath(), "-C", root);
        if (tar.started().awaitExit() != 0) {
            throw new IOException(tar.logTail());
        }
        return new Archive(root);
    }

    String name() {
        return root.getFileName().toString();
    }

    Path root() {
        return root;
    }

    /** Marks a file, or all in a directory, as checked. */
    Path use(Path path) {
        used.add(path);
        return path;
    }

    List<Path> unusedFiles() {
        return files.stream()
                .filter(file -> !file.getFileName().toString().matches(DESCRIPTIONS))
                .filter(file -> used.stream().noneMatch(file::startsWith))
                .map(root::relativize)
                .toList();
    }
}
