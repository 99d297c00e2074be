package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class HomePathsTest {
    private static final Path HOME = Path.of(System.getenv().getOrDefault("HOME", System.getProperty("user.home")));

    @Test
    void aLeadingTildeIsTheHomeDirectory() {
        assertThat(HomePaths.expand("~").toString()).isEqualTo(HOME.toString());
        assertThat(HomePaths.expand("~/data/node-1")).isEqualTo(HOME.resolve("data/node-1"));
        assertThat(HomePaths.expand("~//data")).isEqualTo(HOME.resolve("data"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"data", "/data/~/one", "./~/data", "~backup", "backup~", "./$HOME/data", "$", "$1.conf"})
    void otherPathsStayAsTheyAre(String text) {
        assertThat(HomePaths.expand(text)).isEqualTo(Path.of(text));
    }

    @ParameterizedTest
    @ValueSource(strings = {"~balsa/data", "$HOME/data", "${HOME}/data", "$STATE_DIRECTORY"})
    void whatOnlyAShellExpandsIsRefused(String text) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> HomePaths.expand(text))
                .withMessageContainingAll(text, "not expanded", "write the whole path");
    }

    @ParameterizedTest
    @ValueSource(strings = {"\"%s\"", "file(\"%s\")"})
    void anIncludedFileIsFoundFromTheHomeDirectory(String form, @TempDir Path directory) throws IOException {
        assumeTrue(Files.isDirectory(HOME), "this user has no home directory");
        Path common = Files.writeString(directory.resolve("common.conf"), Configs.MINIMAL);
        String name = "~/" + HOME.toRealPath().relativize(common);
        Path node = Files.writeString(
                directory.resolve("node.conf"), "include " + form.formatted(name) + "\nbalsa.node.id = 2\n");

        assertThat(BalsaConfig.load(node).cluster().initialMembers().voters()).isNotEmpty();
    }
}
