package io.balsa.server;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import io.balsa.config.BalsaConfig;
import java.io.File;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.Enumeration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The configuration in a jar that keeps only one of several files with the same name, as the shade plugin does by default. */
class ShadedJarTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final String REFERENCE = "reference.conf";
    private static final String FILE = """
        balsa.cluster { name = test, members = [{ id = 1, address = "127.0.0.1:1" }] }
        balsa.node.id = 1
        """;

    @Test
    void everySettingIsTheSameWhicheverFileSurvives() throws Exception {
        String expected = BalsaConfig.parse(FILE, "node.conf").settings().toString();
        List<URL> references = Collections.list(getClass().getClassLoader().getResources(REFERENCE));
        assertThat(references).hasSizeGreaterThanOrEqualTo(4);
        for (URL survivor : references) {
            assertThat(settings(survivor)).as("%s", survivor).isEqualTo(expected);
            assertThat(ConfigFactory.parseURL(survivor).resolve().isResolved())
                    .as("the application's own ConfigFactory.load() works too")
                    .isTrue();
        }
    }

    @Test
    void theApplicationsOwnDefaultsStillComeFirst(@TempDir Path folder) throws Exception {
        Path own = Files.writeString(folder.resolve(REFERENCE), "balsa.journal.index-entries = 54321");

        assertThat(settings(own.toUri().toURL())).contains("54321", "balsa.journal.segment-size");
    }

    @Test
    void theReleaseDoesNotComeFromTheApplicationsManifest() throws Exception {
        try (Shaded jar = new Shaded(getClass().getClassLoader().getResource(REFERENCE))) {
            Constructor<?> provider =
                    jar.loadClass("io.balsa.cli.command.RootCommand$Version").getDeclaredConstructor();
            provider.setAccessible(true);
            Method version = provider.getDeclaringClass().getMethod("getVersion");
            version.setAccessible(true);
            Field label = jar.loadClass("io.balsa.internal.runtime.CodeGauges").getDeclaredField("RELEASE");
            label.setAccessible(true);

            assertThat(ROOT.resolve("pom.xml"))
                    .content()
                    .as("Release.name() is the version of the build")
                    .contains("\n  <version>" + label.get(null) + "</version>");
            assertThat((String[]) version.invoke(provider.newInstance())).startsWith("balsa " + label.get(null));
        }
    }

    @Test
    void theManualGivesTheManifestOfBalsasOwnJars() throws IOException {
        List<String> entries = Files.readAllLines(ROOT.resolve("pom.xml")).stream()
                .map(String::strip)
                .filter(line -> line.matches("<(Add-Opens|Add-Exports|Enable-Native-Access|Multi-Release)>.*"))
                .toList();

        assertThat(entries).hasSize(4);
        assertThat(ROOT.resolve("docs/develop/embedding.md")).content().contains(entries);
        assertThat(ROOT.resolve("examples/starter/pom.xml")).content().contains(entries);
    }

    /** A signature block without its .SF file fails the JVM's launcher. */
    @Test
    void noPartOfASignatureGetsIntoAShadedJar() {
        for (String pom : List.of("pom.xml", "examples/starter/pom.xml")) {
            for (String part : List.of("*.SF", "*.RSA", "*.DSA", "*.EC", "SIG-*")) {
                assertThat(ROOT.resolve(pom)).content().contains("<exclude>META-INF/" + part + "</exclude>");
            }
        }
    }

    private static String settings(URL reference) throws Exception {
        try (Shaded jar = new Shaded(reference)) {
            Class<?> type = jar.loadClass(BalsaConfig.class.getName());
            Object config = type.getMethod("parse", String.class, String.class).invoke(null, FILE, "node.conf");
            for (String section :
                    List.of("journal.JournalConfig", "transport.aeron.AeronConfig", "redis.ServerConfig")) {
                Class<?> record = jar.loadClass("io.balsa." + section);
                assertThat(type.getMethod("section", Class.class).invoke(config, record))
                        .isInstanceOf(record);
            }
            return String.valueOf(type.getMethod("settings").invoke(config));
        }
    }

    private static final class Shaded extends URLClassLoader {
        private final URL reference;

        Shaded(URL reference) throws IOException {
            super(new URL[0], getPlatformClassLoader());
            this.reference = reference;
            for (String name :
                    List.of("io.balsa.internal.runtime", "io.balsa.internal.platform", "io.balsa.cli.command")) {
                definePackage(name, null, null, null, "my-service", "1.0", null, null);
            }
            for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
                addURL(Path.of(entry).toUri().toURL());
            }
        }

        @Override
        public Enumeration<URL> findResources(String name) {
            URL survivor = name.equals(REFERENCE) ? reference : findResource(name);
            return Collections.enumeration(survivor == null ? List.of() : List.of(survivor));
        }
    }
}
