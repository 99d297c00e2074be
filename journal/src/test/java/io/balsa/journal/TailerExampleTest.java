package io.balsa.journal;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.journal.chronicle.ChronicleRecordStore;
import io.balsa.spi.EntryBatch;
import io.balsa.spi.Journal;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.LongStream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compiles and runs the tailer that architecture/internals/journal-format.md shows. */
class TailerExampleTest {
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern ENTRY = Pattern.compile("entry (\\d+) ");
    private static final String BIG = "z".repeat(50_000);

    @TempDir
    private static Path classes;

    @TempDir
    private Path directory;

    private final ManualThreads threads = new ManualThreads();
    private long last;

    @BeforeAll
    static void compile() throws IOException {
        Matcher example = EXAMPLE.matcher(Files.readString(
                Path.of(System.getProperty("repository.root"), "architecture/internals/journal-format.md")));
        assertThat(example.find()).isTrue();
        Path source = Files.writeString(classes.resolve("JournalTailer.java"), example.group(1));
        String path = System.getProperty("surefire.test.class.path", System.getProperty("java.class.path"));
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", path, source.toString()))
                .isZero();
    }

    @ParameterizedTest
    @MethodSource("io.balsa.journal.Directories#configs")
    void itReadsEveryRecordThatIsKept(JournalConfig any) throws Exception {
        JournalConfig config = any.in(directory);
        try (Journal journal =
                new RecordJournal(ChronicleRecordStore.open(config), Directories.IDENTITY, config, threads)) {
            write(journal, 20);
            journal.purgeBefore(15);
            threads.syncIfAsked();
            journal.poll(new Directories.Payloads());
            write(journal, 20);
        }
        Directories.Held held = Directories.inspect(directory);
        long first = held.recovered().firstIndex();

        assertThat(first).isGreaterThan(1);
        assertThat(tailedEntries())
                .isEqualTo(LongStream.rangeClosed(first, last).boxed().toList());
        assertThat(Directories.inspect(directory).payloads()).isEqualTo(held.payloads());

        new RecordJournal(ChronicleRecordStore.open(config), Directories.IDENTITY, config, threads).close();

        assertThat(directory.resolve("life-0000000001/metadata.cq4t")).doesNotExist();
        assertThat(tailedEntries())
                .as("after a restart")
                .isEqualTo(LongStream.rangeClosed(first, last).boxed().toList());
    }

    private void write(Journal journal, int entries) {
        for (int entry = 0; entry < entries; entry++) {
            EntryBatch.from(++last).commands(1, "entry " + last + " " + BIG).appendTo(journal);
        }
    }

    private List<Long> tailedEntries() throws Exception {
        List<Long> entries = new ArrayList<>();
        Consumer<byte[]> records = record -> ENTRY.matcher(new String(record, StandardCharsets.ISO_8859_1))
                .results()
                .forEach(found -> entries.add(Long.valueOf(found.group(1))));
        try (URLClassLoader loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            loader.loadClass("JournalTailer")
                    .getMethod("read", Path.class, Consumer.class)
                    .invoke(null, directory.resolve("life-0000000001"), records);
        }
        return entries;
    }
}
