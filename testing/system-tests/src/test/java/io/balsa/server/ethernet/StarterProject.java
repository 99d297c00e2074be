package io.balsa.server.ethernet;

import static io.balsa.server.ethernet.ManualPage.ROOT;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.internal.platform.Release;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** The project that the first page of the manual leaves its reader with, beside a checkout. */
record StarterProject(Path directory) {
    static final Path TARBALL = ROOT.resolve("tools/distribution/target/balsa-" + Release.name() + ".tar.gz");

    /** Installs this build in a local repository of the test's own, which links to the user's for everything else. */
    private static final String CREATE = """
        ln -s "$ROOT" balsa
        cp -r balsa/examples/starter counter
        cp balsa/jvm.args counter
        mkdir -p counter/src/main/java repository/io/balsa
        find "$LIBRARIES/" -mindepth 1 -maxdepth 1 ! -name io -exec ln -s {} repository ';'
        find "$LIBRARIES/io/" -mindepth 1 -maxdepth 1 ! -name balsa -exec ln -s {} repository/io ';'
        install -D balsa/pom.xml repository/io/balsa/balsa/$VERSION/balsa-$VERSION.pom
        for path in addons/bom engine journal transport-aeron testing/simulator addons/typed addons/admin addons/jdbc; do
          module=${path##*/}
          artifact=repository/io/balsa/balsa-$module/$VERSION/balsa-$module-$VERSION
          install -D balsa/$path/pom.xml $artifact.pom
          [ $module = bom ] || cp balsa/$path/target/balsa-$module-$VERSION.jar $artifact.jar
        done
        """;

    void create() throws IOException {
        String libraries = System.getProperty("localRepository", System.getProperty("user.home") + "/.m2/repository");
        Program.of("sh", "-ec", CREATE)
                .in(directory.resolve("..").normalize())
                .env("ROOT", ROOT)
                .env("LIBRARIES", libraries)
                .env("VERSION", Release.name())
                .run(0);
        for (String page : List.of("../README", "getting-started")) {
            for (ManualPage.Block block : ManualPage.read(page).blocks()) {
                if (block.language().equals("java")) {
                    save(block.text());
                }
            }
        }
    }

    void save(String source) throws IOException {
        Files.writeString(sourceOf(source.replaceFirst("(?s).*?final class (\\w+).*", "$1")), source);
    }

    void patch(String type, String diff) throws IOException {
        String source = Files.readString(sourceOf(type));
        assertThat(source).contains(without("+", diff));
        save(source.replace(without("+", diff), without("-", diff)));
    }

    /** Outside the namespaces, because Maven may lack a file that Balsa's own build did not need. {@code -Dstarter.offline=true} forbids that. */
    void build() {
        Program.optional(
                        "mvn",
                        "-q",
                        "package",
                        Boolean.getBoolean("starter.offline") ? "-o" : "-B",
                        "-Dmaven.repo.local=" + directory.resolveSibling("repository"))
                .env("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC")
                .in(directory)
                .run(0);
    }

    private Path sourceOf(String type) {
        return directory.resolve("src/main/java/" + type + ".java");
    }

    private static String without(String sign, String diff) {
        return diff.lines()
                .filter(line -> !line.startsWith(sign))
                .map(line -> line.substring(1))
                .collect(Collectors.joining("\n"));
    }
}
