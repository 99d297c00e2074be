package io.balsa.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** The BOM has no parent, so nothing but this test keeps it in step with the build. */
class BomTest {
    private static final Path ROOT = Path.of(System.getProperty("repository.root"));

    @Test
    void listsEveryLibraryThatIsPublished() throws IOException {
        List<String> published = new ArrayList<>();
        for (String module : all("<module>(.*?)</module>", pom("."))) {
            if (!module.equals("addons/bom") && !pom(module).contains("<maven.deploy.skip>true")) {
                published.add("balsa-" + Path.of(module).getFileName());
            }
        }
        assertThat(all("<artifactId>(balsa-(?!bom).*?)</artifactId>", pom("addons/bom")))
                .contains("balsa-engine")
                .containsExactlyInAnyOrderElementsOf(published);
    }

    @Test
    void hasTheVersionAndTheMetadataOfTheBuild() throws IOException {
        for (String element : List.of("version", "licenses", "developers", "balsa.url", "balsa.git.url")) {
            String pattern = "(?s)(<%1$s/>|<%1$s>.*?</%1$s>)".formatted(element);
            assertThat(all(pattern, pom("addons/bom")).getFirst())
                    .isEqualTo(all(pattern, pom(".")).getFirst());
        }
    }

    private static String pom(String module) throws IOException {
        return Files.readString(ROOT.resolve(module).resolve("pom.xml"));
    }

    private static List<String> all(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .map(found -> found.group(1))
                .toList();
    }
}
