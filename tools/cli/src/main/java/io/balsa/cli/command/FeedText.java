package io.balsa.cli.command;

import io.balsa.api.Command;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.Identity;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A command of the feed as one line, for people or for programs. */
final class FeedText {
    private static final HexFormat HEX = HexFormat.of();

    private FeedText() {}

    /** @param value the JSON of a binary typed command; null for any other command */
    static String text(Command command, @Nullable String value) {
        StringBuilder line = new StringBuilder()
                .append(command.index())
                .append(' ')
                .append(Instant.ofEpochMilli(command.clusterTimeMs()))
                .append(" session=")
                .append(command.session());
        Identity caller = command.caller();
        if (caller != null) {
            line.append(" caller=").append(quoted(caller.name()));
        }
        return line.append(' ')
                .append(value == null ? escaped(command) : value)
                .append('\n')
                .toString();
    }

    static String escaped(Command command) {
        return escaped(command.buffer(), command.offset(), command.length());
    }

    static String escaped(DirectBuffer bytes, int offset, int length) {
        StringBuilder line = new StringBuilder();
        for (int at = offset; at < offset + length; at++) {
            byte each = bytes.getByte(at);
            if (each >= ' ' && each <= '~' && each != '\\') {
                line.append((char) each);
            } else {
                line.append("\\x").append(HEX.toHexDigits(each));
            }
        }
        return line.toString();
    }

    /** @param after where to resume after this command; null to leave that out */
    static String json(Command command, @Nullable Checkpoint after, @Nullable String value) {
        Identity caller = command.caller();
        return "{\"index\":" + command.index() + ",\"term\":" + command.term() + ",\"time\":" + command.clusterTimeMs()
                + ",\"session\":" + command.session() + ",\"sequence\":" + command.sequence()
                + (after == null ? "" : ",\"checkpoint\":\"" + after + "\"") + ",\"caller\":"
                + (caller == null ? "null" : quoted(caller.name())) + ",\"command\":\""
                + base64(command.buffer(), command.offset(), command.length()) + "\""
                + (value == null ? "" : ",\"value\":" + value) + "}\n";
    }

    static String base64(DirectBuffer buffer, int offset, int length) {
        byte[] bytes = new byte[length];
        buffer.getBytes(offset, bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    static String quoted(String text) {
        StringBuilder json = new StringBuilder("\"");
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each >= ' ' && each <= '~' && each != '\\' && each != '"') {
                json.append(each);
            } else {
                json.append("\\u").append(HEX.toHexDigits(each));
            }
        }
        return json.append('"').toString();
    }
}
