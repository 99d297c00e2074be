package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DriverInternalsTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final Path SOURCES = ROOT.resolve("transport-aeron/src/main/java");
    private static final Pattern REFLECTION = Pattern.compile(
            "java\\.lang\\.reflect|VarHandle|[sS]etAccessible|privateLookupIn|\\.getDeclared|Class\\.forName");

    /** The two other classes read file descriptors of the JDK. */
    @Test
    void noOtherClassReflectsOnAeron() throws IOException {
        try (Stream<Path> files = Files.walk(SOURCES)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                String source = Files.readString(file);
                if (REFLECTION.matcher(source).find() && !file.endsWith("DriverInternals.java")) {
                    assertThat(file.getFileName().toString()).isIn("Descriptors.java", "ReservedSpace.java");
                    assertThat(source).doesNotContain("io.aeron");
                }
            }
        }
    }

    @Test
    void theManualListsEveryPrivateMember() throws IOException {
        String source = Files.readString(SOURCES.resolve("io/balsa/transport/aeron/DriverInternals.java"));
        List<String> members = Pattern.compile(", \"(\\w+)\"")
                .matcher(source)
                .results()
                .map(name -> "`" + name.group(1) + "`")
                .toList();
        assertThat(members).contains("`logFactory`", "`senderLimit`", "`trackRebuild`");
        assertThat(Files.readString(ROOT.resolve("architecture/internals/transport.md")))
                .contains(members);
    }
}
