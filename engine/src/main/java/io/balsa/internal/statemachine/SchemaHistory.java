package io.balsa.internal.statemachine;

import io.balsa.internal.membership.Notes;
import io.balsa.internal.wire.SchemaLines;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The schemas that have been in force, oldest first, each at the last index at which it came into force.
 *
 * @param versions at most {@link #MAX_VERSIONS}
 */
public record SchemaHistory(List<Version> versions) {
    /** The name of the journal's note that holds it. */
    public static final String NOTE = "schemas";

    static final SchemaHistory EMPTY = new SchemaHistory(List.of());

    /** Older schemas are not checked at the start, but still when their entries are replayed. */
    private static final int MAX_VERSIONS = 16;

    /** A schema, in force after that index. */
    public record Version(long index, String text) {}

    /** Null or empty bytes are an empty history. */
    public static SchemaHistory ofNote(byte @Nullable [] note) {
        return note == null || note.length == 0 ? EMPTY : ofLines(Notes.read(NOTE, note));
    }

    static SchemaHistory ofLines(Map<String, String> lines) {
        return new SchemaHistory(lines.entrySet().stream()
                .map(line -> new Version(Long.parseLong(line.getKey()), SchemaLines.fromLine(line.getValue())))
                .toList());
    }

    Map<String, String> toLines() {
        Map<String, String> lines = new LinkedHashMap<>();
        versions.forEach(version -> lines.put(Long.toString(version.index), SchemaLines.toLine(version.text)));
        return lines;
    }

    /** With as many of the newest schemas as fit. */
    byte[] toNote(int maxLength) {
        byte[] note = Notes.write(toLines());
        return note.length <= maxLength
                ? note
                : new SchemaHistory(versions.subList(1, versions.size())).toNote(maxLength);
    }

    SchemaHistory with(long index, String text) {
        List<Version> next = new ArrayList<>(versions);
        next.removeIf(version -> version.text.equals(text));
        next.add(new Version(index, text));
        return new SchemaHistory(List.copyOf(next.subList(Math.max(0, next.size() - MAX_VERSIONS), next.size())));
    }

    List<String> texts() {
        return versions.stream().map(Version::text).toList();
    }

    boolean contains(String text) {
        return versions.stream().anyMatch(version -> version.text.equals(text));
    }

    /** 0 if it is empty. */
    long lastIndex() {
        return versions.isEmpty() ? 0 : versions.getLast().index;
    }

    /** The schemas that may have been in force at some entry after an index. */
    List<Version> after(long index) {
        int first = 0;
        while (first + 1 < versions.size() && versions.get(first + 1).index <= index) {
            first++;
        }
        return versions.subList(first, versions.size());
    }
}
