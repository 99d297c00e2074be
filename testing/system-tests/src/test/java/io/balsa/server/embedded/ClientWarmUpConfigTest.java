package io.balsa.server.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.config.ConfigSection;
import io.balsa.config.LoopConfig;
import io.balsa.config.SectionReader;
import io.balsa.internal.warmup.ThrowawayConfigs;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client often shares its jar with the application's nodes, but not their configuration file. */
public class ClientWarmUpConfigTest {
    public record Book(String venue) {}

    public static final class BookSection implements ConfigSection<Book> {
        @Override
        public String path() {
            return "book";
        }

        @Override
        public Class<Book> type() {
            return Book.class;
        }

        @Override
        public Book read(SectionReader in) {
            return new Book(in.text("venue"));
        }
    }

    public static String clusterName() {
        return ThrowawayConfigs.ofClient(Duration.ofSeconds(1), LoopConfig.Profile.BALANCED)
                .resolved()
                .with("balsa.cluster.name = derived")
                .cluster()
                .name();
    }

    @Test
    void requiredKeysOfTheApplicationAreNotNeeded(@TempDir Path jar) throws Exception {
        Files.writeString(jar.resolve("reference.conf"), "book.venue = null");
        Path services = Files.createDirectories(jar.resolve("META-INF/services"));
        Files.writeString(services.resolve(ConfigSection.class.getName()), BookSection.class.getName());
        List<URL> classPath = new ArrayList<>(List.of(jar.toUri().toURL()));
        for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            classPath.add(Path.of(entry).toUri().toURL());
        }

        try (var loader = new URLClassLoader(classPath.toArray(URL[]::new), ClassLoader.getPlatformClassLoader())) {
            assertThat(loader.loadClass(getClass().getName())
                            .getMethod("clusterName")
                            .invoke(null))
                    .isEqualTo("derived");
        }
    }
}
