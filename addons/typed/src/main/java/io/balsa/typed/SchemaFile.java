package io.balsa.typed;

import io.balsa.config.SavedText;
import io.balsa.typed.internal.schema.OwnSchema;
import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.schema.SchemaText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Checks the types of a state machine against a file in the application's repository, so that an unsafe change fails its build. */
public final class SchemaFile {
    private SchemaFile() {}

    /**
     * Compares the types with those in the file, by the rules that a node applies when it starts. Queries and replies are compared too, for
     * the sake of older clients. If every change is safe, or the file does not exist, writes the current schema to it. Commit that file.
     *
     * @throws AssertionError if a change is unsafe; it names each one, and the file is left as it was
     * @throws IllegalArgumentException if the file is not a schema, or the protocol has the application's own codecs
     * @throws UncheckedIOException if the file cannot be read or written
     */
    public static void check(Path file, TypedStateMachine<?, ?, ?, ?> stateMachine) {
        OwnSchema own = stateMachine.commandGate.ownSchema();
        if (own == null) {
            throw new IllegalArgumentException("a protocol with its own Codec.Factory has no schema");
        }
        try {
            String text = own.text();
            if (Files.exists(file)) {
                Schema stored = read(file);
                requireSafe(file, stored, own);
                text = SchemaText.print(own.withNamesRemovedBy(stored));
                if (SchemaText.print(stored).equals(text)) {
                    return;
                }
            }
            Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
            Files.writeString(file, text);
        } catch (IOException e) {
            throw new UncheckedIOException("the schema file " + file + " cannot be read or written", e);
        }
    }

    private static Schema read(Path file) throws IOException {
        try {
            return SchemaText.parse(SavedText.decode(Files.readAllBytes(file)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(file + ": " + e.getMessage() + ". Restore it from version control", e);
        }
    }

    private static void requireSafe(Path file, Schema stored, OwnSchema own) {
        List<String> changes = Arrays.stream(Schema.Root.values())
                .flatMap(root -> Stream.concat(
                        own.unsafeChanges(stored, root).stream(), own.reusedNames(List.of(stored), root).stream()))
                .distinct()
                .toList();
        if (!changes.isEmpty()) {
            throw new AssertionError(
                    "the types have unsafe changes since " + file + ":\n  " + String.join("\n  ", changes));
        }
    }
}
