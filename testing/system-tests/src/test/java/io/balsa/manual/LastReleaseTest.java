package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateMachine;
import io.balsa.simulator.TestDriver;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A project that follows the manual of the last release builds with this one. {@link LastReleaseProgramsTest} runs its programs. */
class LastReleaseTest {
    private static final Pattern STATE_MACHINE =
            Pattern.compile("final class (\\w+) (?:implements StateMachine|extends TypedStateMachine)");

    @TempDir
    private Path folder;

    @Test
    void allItsJavaCompilesAndTheStateMachinesOfItsPagesStart() throws IOException {
        Manual manual = Manual.ofLastRelease(folder);
        Path classes = Javac.compile(folder.resolve("classes"), LastRelease.sources(manual));

        List<String> names = found(STATE_MACHINE, String.join("\n", manual.examples()));
        assertThat(names).contains("Counter", "Locks", "Till");
        try (var loader = new URLClassLoader(
                new URL[] {classes.toUri().toURL()}, getClass().getClassLoader())) {
            for (String name : names) {
                var driver = TestDriver.of(() -> create(loader, name));
                if (create(loader, name).snapshot() != null) {
                    driver.restart();
                }
            }
        }
    }

    @Test
    void theArtifactsOfItsStarterAreStillPublished() throws IOException {
        Pattern artifact = Pattern.compile("<artifactId>(balsa-[\\w-]+)</artifactId>");
        assertThat(found(artifact, Manual.ofLastRelease(folder).read("examples/starter/pom.xml")))
                .contains("balsa-bom", "balsa-journal")
                .isSubsetOf(found(artifact, Manual.TODAY.read("addons/bom/pom.xml")));
    }

    private static List<String> found(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }

    private static StateMachine create(ClassLoader loader, String name) {
        try {
            var constructor = loader.loadClass(name).getDeclaredConstructor();
            constructor.setAccessible(true);
            return (StateMachine) constructor.newInstance();
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(name, e);
        }
    }
}
