package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Codes and versions are stored in journals and shared with other releases, so they never change. */
class OperationTest {
    @Test
    void everyOperationKeepsItsCodeAndVersion() throws Exception {
        List<String> declared = new ArrayList<>();
        for (Field field : Operation.class.getFields()) {
            if (field.getType() == byte.class && !field.getName().equals("FIRST_READ")) {
                byte code = field.getByte(null);
                declared.add("%02x %s %d".formatted(code, field.getName(), Operation.versionOf(code)));
            }
        }
        assertThat(declared).containsExactlyInAnyOrderElementsOf(pinned());
        assertThat(pinnedCodes()).doesNotHaveDuplicates();
        assertThat(Operation.FIRST_READ).isEqualTo((byte) 0x40);
    }

    @Test
    void everyOtherCodeIsRejected() throws IOException {
        List<Byte> known = pinnedCodes();
        StoreDriver store = new StoreDriver(1024);
        store.introduce(1, Operation.VERSION, 1);
        for (int i = Byte.MIN_VALUE; i <= Byte.MAX_VALUE; i++) {
            byte code = (byte) i;
            if (!known.contains(code)) {
                assertThat(Operation.versionOf(code)).as("code %02x", code).isEqualTo(Operation.UNKNOWN_VERSION);
                assertThat(store.apply(code, "k")).as("code %02x", code).isEqualTo("malformed");
                String answer = code == Users.HASH_QUERY ? "(0)" : "malformed";
                assertThat(store.query(code, "k")).as("code %02x", code).isEqualTo(answer);
            }
        }
        assertThat(known).as("the code of a query that never enters the log").doesNotContain(Users.HASH_QUERY);
    }

    private static List<Byte> pinnedCodes() throws IOException {
        return pinned().stream()
                .map(line -> (byte) HexFormat.fromHexDigits(line, 0, 2))
                .toList();
    }

    private static List<String> pinned() throws IOException {
        try (InputStream in = Objects.requireNonNull(OperationTest.class.getResourceAsStream("operations.txt"))) {
            return new String(in.readAllBytes(), UTF_8)
                    .lines()
                    .filter(line -> !line.startsWith("#"))
                    .toList();
        }
    }
}
