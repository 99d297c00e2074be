package io.balsa.config;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** A file that cannot be parsed is refused with the parser's line and message, and with advice. */
class SyntaxTest {
    private static final String FILE = """
        # A node's file.
        balsa {
          cluster {
            name = "app"
            members = [
              { id = 1, address = "h:1" }   // {one
              { id = 2, address = "h:2" }
            ]
          }
          node.id = ${id}
        }
        id = 1
        text = \"""
          }"\"""
        """;

    @ParameterizedTest
    @CsvFileSource(resources = "syntax-errors.txt", delimiter = '|', quoteCharacter = '`')
    void theErrorNamesTheLineAtWhichParsingFailed(String right, String wrong, String expected) {
        assertThat(BalsaConfig.parse(FILE, "n.conf").cluster().nodeId()).isEqualTo(1);
        String text = FILE.replaceFirst("(?m)" + right, wrong == null ? "" : wrong);
        assertThat(text).isNotEqualTo(FILE);
        assertThat(Configs.errors(text)).containsExactly("n.conf:" + expected);
    }
}
