package io.balsa.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.Attributes;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The tarball's launcher, on the classes of this build. */
@Tag("thorough")
class TarballHelpTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));

    @TempDir
    private Path home;

    @BeforeEach
    void install() throws IOException {
        Files.copy(ROOT.resolve("jvm.args"), home.resolve("jvm.args"));
        Files.copy(
                ROOT.resolve("tools/distribution/src/main/tarball/bin/balsa"),
                Files.createDirectory(home.resolve("bin")).resolve("balsa"));
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Path.of(entry).toUri().toString())
                .collect(Collectors.joining(" "));
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().put(Attributes.Name.CLASS_PATH, classPath);
        Path jar = Files.createDirectory(home.resolve("lib")).resolve("classes.jar");
        new JarOutputStream(Files.newOutputStream(jar), manifest).close();
        Files.copy(
                ROOT.resolve("tools/distribution/src/main/tarball/lib/aot-cache.sh"),
                jar.resolveSibling("aot-cache.sh"));
    }

    private String balsa(int exitCode, String argument) {
        return Program.of("sh", home.resolve("bin/balsa"), argument)
                .env("JAVA_HOME", System.getProperty("java.home"))
                .run(exitCode);
    }

    @Test
    void noCommandThatNeedsACheckoutIsOffered() {
        assertThat(balsa(0, "--help"))
                .contains("  visualize ", "  simulate ", "Exit codes")
                .doesNotContain("  mutants ", "  bench ", "  format ");
        assertThat(balsa(2, "mutant")).doesNotContain("mutants");
        assertThat(balsa(0, "generate-completion")).contains("simulate").doesNotContain("mutants", "bench");
    }
}
