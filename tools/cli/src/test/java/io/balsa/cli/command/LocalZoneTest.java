package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LocalZoneTest {
    /** The columns are {@code TZ}, what the JDK makes of it, and the zone. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Europe/Berlin              | Europe/Berlin | Europe/Berlin
                                   | Etc/UTC       | Etc/UTC
                                   | GMT           | GMT
        GMT                        | GMT           | GMT
        UTC0                       | GMT           | GMT
        JST-9                      | GMT+09:00     | GMT+09:00
        <-0330>3:30                | GMT-03:30     | GMT-03:30
        CET-1CEST,M3.5.0,M10.5.0/3 | GMT+01:00     |
        GMT0BST,M3.5.0/1,M10.5.0   | GMT           |
        CET-1CEST                  | GMT+01:00     |
        GMT+1                      | GMT+01:00     |
        Europe/Berln               | GMT           |
                                   | GMT+01:00     |
        """)
    void anOffsetThatTheJdkGuessedIsNotUsed(@Nullable String variable, ZoneId assumed, @Nullable ZoneId expected) {
        assertThat(LocalZone.of(assumed, variable)).isEqualTo(expected);
    }

    @Test
    void aLinkIntoTheZoneDatabaseNamesItsZone(@TempDir Path folder) throws IOException {
        Path zone = Files.createFile(
                Files.createDirectories(folder.resolve("zoneinfo/Europe")).resolve("Berlin"));
        Path link = Files.createSymbolicLink(folder.resolve("localtime"), zone);

        assertThat(LocalZone.of(ZoneId.of("GMT+01:00"), ":" + link)).isEqualTo(ZoneId.of("Europe/Berlin"));
    }
}
