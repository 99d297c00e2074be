package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What bash offers after a press of the tabulator key. */
class CompletionTest {
    @TempDir
    private Path folder;

    /** Another test keeps that list equal to what the commands say of themselves. */
    @Test
    void theLaunchersOwnAreThoseOfTheListOfNames() throws IOException {
        Path names = Path.of(System.getProperty("repository.root"), "docs", "released-names.txt");
        assertThat(CompletionCommand.ofTheLauncher())
                .as("launcher-commands.txt has them without 'command balsa'")
                .isEqualTo(Files.readAllLines(names).stream()
                        .filter(name -> name.matches("command balsa (bench|simulate|visualize)( .*)?"))
                        .filter(name -> !name.matches(".* (-V|-h|--version|\\[removed in .*)"))
                        .map(name -> name.substring("command balsa ".length()))
                        .toList());
    }

    @Tag("thorough")
    @ParameterizedTest
    @CsvSource({
        "balsa sta, status",
        "balsa vis, visualize",
        "balsa status --out, --output",
        "balsa config sh, show",
        "balsa visualize --sc, --scenario",
        "balsa simulate --re, --record --replay",
        "balsa mutants --h, --help",
        "balsa bench fl, floor",
        "balsa bench load --wi, --window",
    })
    void completesCommandsAndOptions(String typed, String offered) throws IOException {
        Path script = Files.writeString(folder.resolve("completion"), Operator.run("generate-completion"));
        String[] words = typed.split(" ");
        String press = "source %s; COMP_WORDS=(%s); COMP_CWORD=%d; _complete_balsa; echo -n \"${COMPREPLY[@]}\""
                .formatted(script, typed, words.length - 1);
        // The script warns unless the shell itself calls it.
        assertThat(Program.of("bash", "-c", "exec 2>/dev/null; " + press).run(0))
                .isEqualTo(offered);
    }
}
