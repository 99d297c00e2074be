package io.balsa.redis.store;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.Nullable;

/**
 * The entries of a {@link KeyTable} at one moment, for one thread that is not the loop's.
 *
 * @param entries in their order, with holes
 * @param numbers of the entries
 * @param done    the table may change these entries again
 */
record KeyTableView(
        @Nullable Entry[] entries, long[] numbers, int size, long lastNumber, int longestValue, Runnable done) {
    /** @param typed whether type, expiry and last change are written too; without it all are strings that stay */
    void writeTo(DataOutputStream out, boolean typed) throws IOException {
        out.writeLong(lastNumber);
        out.writeInt(longestValue);
        out.writeInt(size);
        for (int i = 0; i < entries.length; i++) {
            Entry entry = entries[i];
            if (entry != null) {
                out.writeLong(numbers[i]);
                out.writeInt(entry.key.length);
                out.write(entry.key);
                if (typed) {
                    out.writeByte(entry.type().code());
                    out.writeLong(entry.expiresAtMs);
                    out.writeLong(entry.changedAt);
                }
                writeValue(entry, out);
            }
        }
    }

    private static void writeValue(Entry entry, DataOutputStream out) throws IOException {
        if (entry.members == null) {
            out.writeInt(entry.valueLength);
            out.write(entry.value, 0, entry.valueLength);
            return;
        }
        try {
            entry.members.writeTo(out);
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }
}
