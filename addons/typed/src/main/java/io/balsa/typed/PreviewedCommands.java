package io.balsa.typed;

import io.balsa.api.Command;
import io.balsa.typed.internal.schema.OwnSchema;
import io.balsa.typed.internal.table.Hints;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The commands that were decoded for their hints, and are kept until they are applied. Loop thread. */
final class PreviewedCommands<C> {
    /** Further commands get no hints. */
    private static final int CAPACITY = 32;

    private final CommandGate<C> gate;
    private final Consumer<C> prefetch;
    private final Hints hints = new Hints();
    private final long[] indexes = new long[CAPACITY];

    private @Nullable Object[] commands = new Object[CAPACITY];
    private OwnSchema.@Nullable Stored schema;
    private int count;
    private int next;

    PreviewedCommands(CommandGate<C> gate, Consumer<C> prefetch) {
        this.gate = gate;
        this.prefetch = prefetch;
    }

    /** Throws what a hint throws. The hints before it still count. */
    void preview(Iterator<Command> entries) {
        clear();
        if (hints.renewsArrays()) {
            commands = new Object[CAPACITY];
        }
        schema = gate.inForce();
        while (count < CAPACITY && entries.hasNext()) {
            Command entry = entries.next();
            C command = gate.decode(entry);
            if (command != null) {
                indexes[count] = entry.index();
                commands[count++] = command;
            }
        }
        hints.begin();
        try {
            for (int i = 0; i < count; i++) {
                hints.select(i);
                prefetch.accept(commandAt(i));
            }
        } finally {
            hints.end();
        }
    }

    /** As {@link CommandGate#decode}. A rejected command is not kept, so the gate finds its reason now. */
    @SuppressWarnings("ReferenceEquality")
    @Nullable
    C decode(Command entry) {
        long index = entry.index();
        while (next < count && indexes[next] < index) {
            next++;
        }
        if (next == count || indexes[next] != index || schema != gate.inForce()) {
            return gate.decode(entry);
        }
        hints.select(next);
        return commandAt(next++);
    }

    void onApplied() {
        if (next == count && count > 0) {
            clear();
        }
    }

    void clear() {
        Arrays.fill(commands, 0, count, null);
        count = 0;
        next = 0;
        hints.clear();
    }

    @SuppressWarnings("unchecked")
    private C commandAt(int position) {
        return (C) Objects.requireNonNull(commands[position]);
    }
}
