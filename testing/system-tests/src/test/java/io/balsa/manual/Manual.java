package io.balsa.manual;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.harness.Program;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The README, the pages and the examples of one release, in a folder. */
record Manual(Path root) {
    static final Manual TODAY = new Manual(Path.of(System.getProperty("repository.root")));

    /** What a fragment may use without saying where it comes from, beside the classes that the pages show. */
    private static final String FRAGMENT = """
        import io.balsa.*;
        import io.balsa.admin.*;
        import io.balsa.api.*;
        import io.balsa.config.*;
        import io.balsa.jdbc.*;
        import io.balsa.journal.*;
        import io.balsa.micrometer.*;
        import io.balsa.node.*;
        import io.balsa.transport.aeron.*;
        import io.balsa.typed.TypedOutcome;
        import io.micrometer.core.instrument.MeterRegistry;
        import java.nio.*;
        import java.nio.file.*;
        import java.time.*;
        import java.util.*;
        import java.util.concurrent.*;
        import org.agrona.*;
        abstract class %s {
            RaftNode node;
            RaftClient client;
            BalsaConfig config;
            MeterRegistry registry;
            StateMachine stateMachine;
            java.util.function.Function<String, StateMachine> newStateMachine;
            DirectBuffer buffer;
            byte[] command;
            OutcomeHandler handler;
            long id;
            long number;
            void example() throws Exception {
                %s
            }
        }
        """;

    /** Copies it from the history of the repository into the folder. Skips the test in a shallow clone, or without git. */
    static Manual ofLastRelease(Path folder) throws IOException {
        String commit = Pattern.compile("\\| (\\w{8}) \\|.*\n.*\\| the current release \\|")
                .matcher(TODAY.read("docs/reference/compatibility.md"))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
        Program lookUp = Program.optional("git", "cat-file", "-e", commit).in(TODAY.root);
        assumeTrue(lookUp.started().awaitExit() == 0, "this clone lacks the last release, " + commit);
        Path zip = folder.resolve("manual.zip");
        Program.of(
                        "git",
                        "archive",
                        "-0",
                        "-o",
                        zip,
                        commit,
                        "README.md",
                        "jvm.args",
                        "docs",
                        "examples/services",
                        "examples/starter",
                        "*/FencedLock.java")
                .in(TODAY.root)
                .run(0);
        try (FileSystem archive = FileSystems.newFileSystem(zip)) {
            for (String file : new Manual(archive.getPath("/")).files("", "")) {
                Files.createDirectories(folder.resolve(file).getParent());
                Files.copy(archive.getPath(file), folder.resolve(file));
            }
        }
        return new Manual(folder);
    }

    String read(String file) {
        try {
            return Files.readString(root.resolve(file));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** The paths from the root, sorted. */
    List<String> files(String directory, String suffix) throws IOException {
        try (Stream<Path> files = Files.walk(root.resolve(directory))) {
            return files.filter(Files::isRegularFile)
                    .map(file -> root.relativize(file).toString())
                    .filter(file -> file.endsWith(suffix))
                    .sorted()
                    .toList();
        }
    }

    List<String> blocks(String page, String language) {
        return Pattern.compile("```" + language + "\n(.*?)```", Pattern.DOTALL)
                .matcher(read(page))
                .results()
                .map(block -> block.group(1))
                .toList();
    }

    /** The example of that page which declares the class. */
    String example(String page, String name) {
        return blocks(page, "java").stream()
                .filter(source -> source.contains("final class " + name + " "))
                .findAny()
                .orElseThrow();
    }

    /** Every block of Java as a source: a whole file as it is, and a fragment in a method of its own. */
    List<String> examples() throws IOException {
        List<String> sources = new ArrayList<>();
        for (String page : Stream.concat(Stream.of("README.md"), files("docs", ".md").stream())
                .toList()) {
            for (String block : blocks(page, "java")) {
                String name = page.replaceAll("\\W", "_") + sources.size();
                sources.add(Javac.TYPE.matcher(block).find() ? block : FRAGMENT.formatted(name, block));
            }
        }
        return sources;
    }

    /** A JVM with this release's {@code jvm.args}. The classes in the folder hide those of this build that have the same names. */
    Program java(Path classes, Object... arguments) {
        String classPath = classes + File.pathSeparator + System.getProperty("java.class.path");
        return Program.plainJava(
                "@" + root.resolve("jvm.args"),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-cp",
                classPath,
                arguments);
    }
}
