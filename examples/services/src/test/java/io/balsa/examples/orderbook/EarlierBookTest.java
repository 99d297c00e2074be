package io.balsa.examples.orderbook;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.SchemaFile;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The schema and the snapshot were written by release 0.3.0. */
class EarlierBookTest {
    private static final String SNAPSHOT =
            "/KB/F2ycgaB5AiPnAXH0j204YgCLwKcJhAGgWcxUlxhjfSyynqKfvgNcsTxvqKV7SgLwBSPZ/gMHZw0XWQEAAqBZzF"
                    + "SXGGV9LLKeopUszLSxPG+opHtKAvADI9n+AwhnDRdZAgD5hasegaB5AiPnAnH0j20YZQDhQktwgaB5AiPnAXH0j20HAAA=";

    @Test
    void theDataOfAnEarlierReleaseOpens(@TempDir Path directory) throws IOException {
        Book expected = Book.empty();
        expected.addIfOpen(new Order(1, Side.BUY, 99, 5, 7, true));
        expected.addIfOpen(new Order(2, Side.SELL, 101, 3, 8, false));
        Path schema = directory.resolve("book.schema");
        try (var stored = Objects.requireNonNull(getClass().getResourceAsStream("/earlier-book.schema"))) {
            Files.copy(stored, schema);
        }
        OrderBook machine = new OrderBook();

        SchemaFile.check(schema, machine);
        machine.restore(new ByteArrayInputStream(Base64.getDecoder().decode(SNAPSHOT)))
                .run();

        assertThat(machine.query(new OrderBook.Best(9))).isEqualTo(expected.best(9));
    }
}
