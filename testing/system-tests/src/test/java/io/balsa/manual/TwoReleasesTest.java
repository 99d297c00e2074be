package io.balsa.manual;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of releasing.md that loads two releases of one class. */
@Tag("thorough")
class TwoReleasesTest {
    private static final Path PAGE = Path.of(System.getProperty("repository.root"), "docs/develop/releasing.md");

    @Test
    void theEarlierWalletIsUpgradedToTheClassOfTheSameName(@TempDir Path folder) throws Exception {
        Path earlier = compile(folder.resolve("earlier"), example("OldWallet").replace("OldWallet", "Wallet"));
        Path next = compile(folder.resolve("next"), example("Wallet"), example("WalletRollout"));

        try (var loader =
                new URLClassLoader(new URL[] {next.toUri().toURL()}, getClass().getClassLoader())) {
            var run = loader.loadClass("com.example.WalletRollout").getDeclaredMethod("run", Path.class);
            run.setAccessible(true);

            assertThat(run.invoke(null, earlier))
                    .hasToString("release 2: version 1 came into force; a new schema came into force");
        }
    }

    private static String example(String name) throws IOException {
        return Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(PAGE))
                .results()
                .map(match -> match.group(1))
                .filter(source -> source.contains("final class " + name + " "))
                .findAny()
                .orElseThrow();
    }

    private static Path compile(Path classes, String... sources) throws IOException {
        Files.createDirectories(classes);
        List<String> arguments = new ArrayList<>(
                List.of("-proc:none", "-d", classes.toString(), "-cp", System.getProperty("java.class.path")));
        for (String source : sources) {
            Path file = classes.resolve("Source" + arguments.size() + ".java");
            arguments.add(
                    Files.writeString(file, "package com.example;\n" + source).toString());
        }
        ByteArrayOutputStream errors = new ByteArrayOutputStream();
        int code = ToolProvider.getSystemJavaCompiler().run(null, null, errors, arguments.toArray(String[]::new));
        assertThat(code).as(errors.toString(StandardCharsets.UTF_8)).isZero();
        return classes;
    }
}
