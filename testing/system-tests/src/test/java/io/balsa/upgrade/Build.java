package io.balsa.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.harness.Program;
import java.io.File;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.spi.ToolProvider;

/** A build of Balsa, on which the programs of this package run. Those are compiled against the old build, as a user's are. */
public record Build(String name, Path checkout, String classPath, int wireVersion) {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));
    private static final List<Class<?>> PROGRAMS =
            List.of(Console.class, Tickets.class, TicketMember.class, TicketClient.class);

    /** Compiles the programs into that directory. */
    static Build old(Path checkout, Path programs) throws IOException {
        String libraries = jarOf(checkout).toString();
        List<String> arguments = new ArrayList<>(List.of("-proc:none", "-cp", libraries, "-d", programs.toString()));
        for (Class<?> program : PROGRAMS) {
            arguments.add(ROOT + "/testing/system-tests/src/test/java/"
                    + program.getName().replace('.', '/') + ".java");
        }
        ToolProvider javac = ToolProvider.findFirst("javac").orElseThrow();
        assertThat(javac.run(System.out, System.err, arguments.toArray(String[]::new)))
                .as("the exit code of javac")
                .isZero();
        return new Build("old", checkout, programs + File.pathSeparator + libraries, wireVersionOf(Path.of(libraries)));
    }

    /** The jar that a checkout's launcher runs. Releases before 0.10.0 have it in another place. */
    public static Path jarOf(Path checkout) {
        return checkout.resolve(
                Files.isDirectory(checkout.resolve("tools/distribution"))
                        ? "tools/distribution/target/balsa.jar"
                        : "server/target/balsa-server.jar");
    }

    static int wireVersionOf(Path jar) throws IOException {
        try (URLClassLoader loader = new URLClassLoader(new URL[] {jar.toUri().toURL()}, null)) {
            return loader.loadClass(MessageHeaderEncoder.class.getName())
                    .getField("SCHEMA_VERSION")
                    .getInt(null);
        } catch (ReflectiveOperationException e) {
            throw new IOException("cannot read the wire version of " + jar, e);
        }
    }

    static Build current(Path programs) {
        return new Build(
                "new",
                ROOT,
                programs + File.pathSeparator + System.getProperty("java.class.path"),
                MessageHeaderEncoder.SCHEMA_VERSION);
    }

    Program start(Class<?> main, Object... arguments) {
        Path java = Path.of(System.getProperty("java.home"), "bin", "java");
        List<String> flags = List.of("-Xmx256m", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");
        return Program.of(java, "@" + checkout.resolve("jvm.args"), flags, "-cp", classPath, main.getName(), arguments)
                .env("BALSA_LOG_LEVEL", "INFO")
                .piped()
                .started();
    }
}
