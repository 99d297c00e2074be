package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Digests decide conditional writes in the log, so every release must compute the same ones. */
class DigestTest {
    /** The lengths are those at which XXH3 changes its method. */
    @ParameterizedTest
    @CsvSource({
        "0, 2d06800538d394c2",
        "1, 4c5cca45d0f4811f",
        "3, 15f7093b173d005c",
        "4, dca012f95811b6b9",
        "8, dec6a9a43575982e",
        "9, cbe393399f17ffbd",
        "16, 7e484c18d74895d0",
        "17, 208bde5ee2bed407",
        "128, f92b70eaa21a6288",
        "129, f8f76713f2bb60fa",
        "240, ccc7375172c41f03",
        "241, 0b3b630948ce4a00",
        "1024, 23bc880ebf0d29c6",
        "1025, c09fdfbc398c7d82",
        "4096, a3c19f8174cde0bb",
    })
    void digestsNeverChange(int length, String digest) {
        byte[] value = new byte[length];
        for (int i = 0; i < length; i++) {
            value[i] = (byte) (i * 31 + 7);
        }
        StoreDriver store = new StoreDriver(1024);
        store.introduce(1, Operation.VERSION, 1);
        // The value reuses this longer array, whose remaining bytes must not count.
        store.set("k", "x".repeat(length + 1));
        store.set("k", new String(value, ISO_8859_1));

        assertThat(store.query(Operation.DIGEST, "k")).isEqualTo(digest);
        assertThat(store.setIf("k", "new", Operation.IF_SAME_DIGEST, digest)).isEqualTo("OK");
    }
}
