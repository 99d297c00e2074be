package io.balsa.simulator.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.simulator.trace.Judgements;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/** The file of {@code --record}: a line for each run that passed, with what its checkers judged. Any thread. */
final class SeedRecord {
    private static final String HEAD = "# Runs of balsa simulate that passed, with checker=judged/exempted\n";
    private static final Pattern COUNT = Pattern.compile(" ([^ =]+)=(\\d{1,18})/(\\d{1,18})");

    private final Path file;
    private final List<String> checkers = CheckerTable.checkers();
    private final Map<String, String> countsByRun = new HashMap<>();
    private final Judgements judgements = new Judgements();

    /** Creates the file or reads it. A last line that a killed process left incomplete is removed. */
    SeedRecord(Path file) {
        this.file = file;
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            if (channel.size() == 0) {
                Files.writeString(file, HEAD);
            }
            String text = Files.readString(file, ISO_8859_1);
            if (!text.startsWith(HEAD)) {
                throw new UsageException("--record: " + file + " is not a record of seeds");
            }
            int end = text.lastIndexOf('\n') + 1;
            channel.truncate(end);
            text.substring(HEAD.length(), end)
                    .lines()
                    .map(line -> line.split(":", 2))
                    .filter(parts -> parts.length == 2)
                    .forEach(parts -> countsByRun.put(parts[0], parts[1]));
        } catch (IOException e) {
            throw new UsageException("--record: cannot write to " + file);
        }
    }

    /** Whether that run has passed before. If so, its counts are added to {@link #judgements}. */
    synchronized boolean take(String run) {
        String counts = countsByRun.remove(run);
        if (counts == null) {
            return false;
        }
        COUNT.matcher(counts)
                .results()
                .forEach(count -> judgements
                        .of(count.group(1))
                        .add(Long.parseLong(count.group(2)), Long.parseLong(count.group(3))));
        return true;
    }

    /** Of the runs that were taken. */
    synchronized Judgements judgements() {
        return judgements;
    }

    synchronized void add(String run, Judgements ofRun) {
        StringBuilder line = new StringBuilder(run).append(':');
        for (String checker : checkers) {
            Judgements.Count count = ofRun.of(checker);
            if (count.judged() > 0 || count.exempted() > 0) {
                line.append(" " + checker + "=" + count.judged() + "/" + count.exempted());
            }
        }
        try {
            Files.writeString(file, line.append('\n'), StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
