package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/** {@code docs/redis/redis-commands.md} lists every command, and no other. */
class ListedCommandsTest {
    private static final Path PAGE = Path.of(System.getProperty("repository.root"), "docs/redis/redis-commands.md");
    private static final Pattern ROWS = Pattern.compile("(?s)\\| group \\| commands \\|\n(.*?)\n\n");
    private static final Pattern COMMAND = Pattern.compile("`([A-Z_]+)`");

    @Test
    void thePageListsEveryCommand() throws IOException {
        String rows = ROWS.matcher(Files.readString(PAGE))
                .results()
                .map(table -> table.group(1).replaceAll("\\([^)]*\\)", ""))
                .findFirst()
                .orElseThrow();
        List<String> listed = COMMAND.matcher(rows)
                .results()
                .map(command -> command.group(1).toLowerCase(Locale.ROOT))
                .toList();
        assertThat(listed)
                .containsExactlyInAnyOrderElementsOf(CommandTable.all().specs().stream()
                        .map(CommandSpec::name)
                        .toList());
    }
}
