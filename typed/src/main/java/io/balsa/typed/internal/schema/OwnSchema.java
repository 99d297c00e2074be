package io.balsa.typed.internal.schema;

import io.balsa.api.StateMachineSchema;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The schema of the running code, compared with stored ones. Thread safe, and shared by the groups of a host. */
public final class OwnSchema implements StateMachineSchema {
    private final Schema schema;
    private final String text;
    private final List<String> readableFormats;
    private final Map<String, Stored> parsed = new ConcurrentHashMap<>();

    /**
     * A stored schema, and how its commands relate to those of the running code.
     *
     * @param isSame whether both have the same commands
     * @param isRelated whether one evolved safely from the other, so that a command that fits both means the same in both
     */
    public record Stored(Schema schema, boolean acceptsBinary, boolean isSame, boolean isRelated) {}

    public OwnSchema(Schema schema, List<String> readableFormats) {
        this.schema = schema;
        this.text = SchemaText.print(schema).intern();
        this.readableFormats = readableFormats;
        stored(text); // now, instead of on the event loop
    }

    public Schema schema() {
        return schema;
    }

    @Override
    public String text() {
        return text;
    }

    @Override
    public boolean isRequired() {
        return schema.writesBinary();
    }

    public Stored stored(String storedText) {
        return parsed.computeIfAbsent(storedText, _ -> {
            Schema stored = SchemaText.parse(storedText);
            boolean isOlder = Compatibility.unsafeChanges(stored, schema, Schema.Root.COMMANDS)
                    .isEmpty();
            boolean isNewer = Compatibility.unsafeChanges(schema, stored, Schema.Root.COMMANDS)
                    .isEmpty();
            boolean isSame = isOlder
                    && isNewer
                    && Compatibility.differences(stored, schema).isEmpty();
            return new Stored(stored, stored.formats().contains(Schema.BINARY), isSame, isOlder || isNewer);
        });
    }

    /** The stored schemas that have been read so far. A starting node reads those of its log before it replays any command. */
    public List<Stored> known() {
        return List.copyOf(parsed.values());
    }

    @Override
    public void checkLog(String stored, boolean mayBeNewer) {
        check(stored(stored).schema(), Schema.Root.COMMANDS, mayBeNewer, "replay the commands in the log");
    }

    @Override
    public void checkSnapshot(String stored, boolean mayBeNewer) {
        check(stored(stored).schema(), Schema.Root.STATE, mayBeNewer, "restore the snapshot");
    }

    private void check(Schema stored, Schema.Root root, boolean mayBeNewer, String action) {
        List<String> changes = unsafeChanges(stored, root);
        if (!changes.isEmpty()
                && !(mayBeNewer
                        && Compatibility.unsafeChanges(schema, stored, root).isEmpty())) {
            throw new IllegalStateException(
                    "the types of this state machine cannot " + action + ": " + String.join("; ", changes)
                            + ". The data is intact: correct the types, or start the release that wrote it");
        }
    }

    /** The changes since a stored schema that are unsafe and were not declared as breaking. */
    public List<String> unsafeChanges(Schema stored, Schema.Root root) {
        if (stored.breakingChange() < schema.breakingChange()) {
            return List.of();
        }
        List<String> changes = new ArrayList<>(Compatibility.unsafeChanges(stored, schema, root));
        String format = stored.formats().getFirst();
        if (!readableFormats.contains(format)) {
            changes.add("the format was " + format + ", and this protocol reads only "
                    + String.join(" and ", readableFormats)
                    + " (keep the codec; to read JSON, keep tools.jackson.core:jackson-databind, 3.1 or later)");
        }
        return changes;
    }
}
