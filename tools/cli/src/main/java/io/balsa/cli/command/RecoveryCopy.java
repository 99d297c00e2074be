package io.balsa.cli.command;

import io.balsa.internal.security.PrivateFiles;
import io.balsa.journal.chronicle.NewDirectory;
import io.balsa.journal.errors.FileErrors;
import io.balsa.spi.JournalException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileVisitOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The copy of a data directory that {@code balsa recover} makes before it changes anything. */
final class RecoveryCopy {
    private final Path from;
    private final String prefix;
    private final Path path;

    /**
     * @param folder where the copy goes, which may be the data directory itself; null for beside it
     * @param suffix tells this copy from those of other recoveries
     */
    RecoveryCopy(Path directory, @Nullable Path folder, String suffix) {
        from = directory.toAbsolutePath().normalize();
        prefix = from.getFileName() + ".before-recovery";
        path = folder == null
                ? from.resolveSibling(prefix + suffix)
                : folder.toAbsolutePath().normalize().resolve(prefix + suffix);
        if (folder != null && path.startsWith(from) && !from.equals(path.getParent())) {
            throw new UserError(
                    "--copy-to names a folder within " + from + "; name that directory itself, or one outside it");
        }
    }

    Path path() {
        return path;
    }

    /** Copies all that belongs to the node, also what it only links to. The copy appears as a whole, and is durable then. */
    void make() {
        if (Files.exists(path)) {
            throw new UserError(path + " exists already; it is the copy of an earlier attempt: move it away first");
        }
        try (NewDirectory copy = NewDirectory.begin(path);
                Stream<Path> entries = Files.list(from)) {
            PrivateFiles.createDirectory(copy.path());
            for (Path entry : entries.filter(this::belongsToNode).toList()) {
                copyTree(entry, copy.path());
            }
            copy.finish();
        } catch (IOException failure) {
            throw notCopied(failure);
        } catch (UncheckedIOException | JournalException failure) {
            throw notCopied(failure.getCause() == null ? failure : failure.getCause());
        }
    }

    /** Only root may read {@code lost+found}. */
    private boolean belongsToNode(Path entry) {
        String name = String.valueOf(entry.getFileName());
        // The reserve files hold no data, and a node creates them again.
        return !name.startsWith(prefix) && !name.startsWith("reserve") && !NewDirectory.isOfTheVolume(entry);
    }

    private void copyTree(Path top, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(top, FileVisitOption.FOLLOW_LINKS)) {
            for (Path file : (Iterable<Path>) files::iterator) {
                Path copy = to.resolve(from.relativize(file));
                if (Files.isDirectory(file)) {
                    PrivateFiles.createDirectory(copy);
                } else {
                    PrivateFiles.copy(file, copy);
                }
            }
        }
    }

    private UserError notCopied(Throwable cause) {
        return new UserError(
                from + " could not be copied to " + path + " (" + FileErrors.describe(cause)
                        + "), and nothing was changed; --copy-to names another folder for the copy",
                cause);
    }
}
