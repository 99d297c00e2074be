package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Every Java example of the README and of docs/ compiles: whole files together, and each fragment in a method of its own. */
class ExamplesTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final Pattern EXAMPLE = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL);
    private static final Pattern TYPE = Pattern.compile("(?m)^(?:public |final )*(?:class|record|interface) (\\w+)");

    /** What a fragment may use without saying where it comes from. */
    private static final String FRAGMENT = """
        package examples;
        import io.balsa.*;
        import io.balsa.admin.*;
        import io.balsa.api.*;
        import io.balsa.config.*;
        import io.balsa.journal.*;
        import io.balsa.micrometer.*;
        import io.balsa.node.*;
        import io.balsa.transport.aeron.*;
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

    @TempDir
    private Path folder;

    @Test
    void everyExampleCompiles() throws IOException {
        List<Path> sources = new ArrayList<>();
        for (Path page : pages()) {
            Matcher example = EXAMPLE.matcher(Files.readString(page));
            while (example.find()) {
                sources.add(write(page, sources.size(), example.group(1)));
            }
        }
        assertThat(sources).hasSizeGreaterThan(5);
        assertThat(errorsOf(sources)).isEmpty();
    }

    @Test
    @Tag("thorough")
    void theExampleOfAReleasePrintsWhatItsCommentsSay() throws IOException {
        Path page = ROOT.resolve("docs/develop/releasing.md");
        String text = Files.readString(page);
        for (Matcher example = EXAMPLE.matcher(text); example.find(); ) {
            write(page, 0, example.group(1));
        }
        List<String> expected = Pattern.compile("println.*// (.*)")
                .matcher(text)
                .results()
                .map(line -> line.group(1))
                .toList();

        String output = Program.plainJava(Program.JVM_ARGS, folder.resolve("WalletUpgrade.java"))
                .run(0);

        assertThat(expected).isNotEmpty();
        assertThat(output.lines()).containsSequence(expected);
    }

    private static List<Path> pages() throws IOException {
        try (Stream<Path> docs = Files.walk(ROOT.resolve("docs"))) {
            return Stream.concat(Stream.of(ROOT.resolve("README.md")), docs)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .toList();
        }
    }

    private Path write(Path page, int number, String example) throws IOException {
        Matcher type = TYPE.matcher(example);
        if (type.find()) {
            return Files.writeString(folder.resolve(type.group(1) + ".java"), example);
        }
        String name = page.getFileName().toString().replace(".md", "").replace('-', '_') + number;
        return Files.writeString(folder.resolve(name + ".java"), FRAGMENT.formatted(name, example));
    }

    private String errorsOf(List<Path> sources) {
        List<String> arguments = new ArrayList<>(List.of(
                "-proc:none", "-nowarn", "-d", folder.toString(), "-cp", System.getProperty("java.class.path")));
        sources.forEach(source -> arguments.add(source.toString()));
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        return code == 0 ? "" : errors.toString(StandardCharsets.UTF_8);
    }
}
