package io.balsa.internal.membership;

import io.balsa.spi.JournalException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.CRC32C;

/** The form of the small notes beside the log: lines {@code name=value} that people can read, and a checksum. */
public final class Notes {
    private static final String CHECKSUM = "checksum=";

    private Notes() {}

    public static byte[] write(Map<String, String> lines) {
        StringBuilder text = new StringBuilder();
        lines.forEach(
                (name, value) -> text.append(name).append('=').append(value).append('\n'));
        return (text + checksumOf(text.toString())).getBytes(StandardCharsets.UTF_8);
    }

    /** @throws JournalException when it is not as it was written */
    public static Map<String, String> read(String note, byte[] bytes) {
        String text = new String(bytes, StandardCharsets.UTF_8);
        int body = text.lastIndexOf(CHECKSUM);
        if (body < 0 || !text.substring(body).equals(checksumOf(text.substring(0, body)))) {
            throw new JournalException(
                    "the file " + note + " of the journal is damaged; put it back from a copy, or treat"
                            + " this node as one that lost its data");
        }
        Map<String, String> lines = new LinkedHashMap<>();
        text.substring(0, body).lines().forEach(line -> {
            int end = line.indexOf('=');
            lines.put(line.substring(0, end), line.substring(end + 1));
        });
        return lines;
    }

    private static String checksumOf(String body) {
        CRC32C crc = new CRC32C();
        crc.update(body.getBytes(StandardCharsets.UTF_8));
        return CHECKSUM + Long.toHexString(crc.getValue()) + "\n";
    }
}
