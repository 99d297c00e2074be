package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the examples of releasing.md, as today's manual and that of the last release have them. */
@Tag("thorough")
class TwoReleasesTest {
    private static final String PAGE = "docs/develop/releasing.md";
    private static final String PACKAGE = "package com.example;\n";

    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theUpgradePrintsWhatItsCommentsSay(boolean isToday) throws IOException {
        Manual manual = isToday ? Manual.TODAY : Manual.ofLastRelease(folder);
        Path classes = Javac.compile(folder.resolve("classes"), manual.blocks(PAGE, "java"));
        List<String> expected = Pattern.compile("println.*// (.*)")
                .matcher(manual.read(PAGE))
                .results()
                .map(line -> line.group(1))
                .toList();

        String output = manual.java(classes, "WalletUpgrade").run(0);

        assertThat(expected).isNotEmpty();
        assertThat(output.lines()).containsSequence(expected);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theEarlierWalletIsUpgradedToTheClassOfTheSameName(boolean isToday) throws Exception {
        Manual manual = isToday ? Manual.TODAY : Manual.ofLastRelease(folder);
        Path earlier = Javac.compile(
                folder.resolve("earlier"),
                List.of(PACKAGE + manual.example(PAGE, "OldWallet").replace("OldWallet", "Wallet")));
        Path next = Javac.compile(
                folder.resolve("next"),
                List.of(PACKAGE + manual.example(PAGE, "Wallet"), PACKAGE + manual.example(PAGE, "WalletRollout")));

        try (var loader =
                new URLClassLoader(new URL[] {next.toUri().toURL()}, getClass().getClassLoader())) {
            var run = loader.loadClass("com.example.WalletRollout").getDeclaredMethod("run", Path.class);
            run.setAccessible(true);

            assertThat(run.invoke(null, earlier))
                    .hasToString("release 2: version 1 came into force; a new schema came into force");
        }
    }
}
