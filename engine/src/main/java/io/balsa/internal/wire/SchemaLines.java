package io.balsa.internal.wire;

import io.balsa.internal.membership.Notes;
import io.balsa.internal.stored.SnapshotSections;
import io.balsa.spi.SnapshotStore;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Schemas as lines of a note or a snapshot, which replicas and readers of the feed decode. */
public final class SchemaLines {
    /** The key of the schema that wrote a snapshot. */
    public static final String WRITER = "writer";

    private SchemaLines() {}

    public static String toLine(String text) {
        return text.replace('\n', '|');
    }

    /** Interned, because the groups of a host mostly have the same schema. */
    public static String fromLine(String line) {
        return line.replace('|', '\n').intern();
    }

    /** The schema of the node that wrote a snapshot; null for none. The state cannot be read afterwards. */
    public static @Nullable String writerOf(SnapshotStore.Content content) throws IOException {
        byte[] section = SnapshotSections.schemasIn(SnapshotSections.readSchemas(content));
        return section.length > 0 && Notes.read("schemas", section).get(WRITER) instanceof String line
                ? fromLine(line)
                : null;
    }
}
