package io.balsa.journal.chronicle;

import io.balsa.spi.CarrierSafeLogger;
import java.io.File;
import java.lang.reflect.Field;
import java.util.HashMap;
import java.util.Map;
import net.openhft.chronicle.bytes.MappedFile;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;

/**
 * A queue's own cache of mapped files. The appender looks there when it rolls, so that is where it is given a mapping that was made ahead.
 * Chronicle Queue has no public way to do this. With a version that lacks the fields, the appender maps each file again: slower, and as correct.
 */
final class MappingCache {
    private static final System.Logger LOG = new CarrierSafeLogger(MappingCache.class.getName());

    private final Map<File, MappedFile> files;

    MappingCache(SingleChronicleQueue queue) {
        files = of(queue);
    }

    @SuppressWarnings("unchecked") // the declared type of the field
    private static Map<File, MappedFile> of(SingleChronicleQueue queue) {
        try {
            return (Map<File, MappedFile>) field(field(field(queue, "storeSupplier"), "mappedFileCache"), "cache");
        } catch (ReflectiveOperationException | RuntimeException otherVersion) {
            LOG.log(
                    System.Logger.Level.WARNING,
                    "this version of Chronicle Queue cannot use mappings that were made ahead, so the journal is"
                            + " slower: {0}",
                    otherVersion.toString());
            return new HashMap<>();
        }
    }

    private static Object field(Object owner, String name) throws ReflectiveOperationException {
        Field field = owner.getClass().getDeclaredField(name);
        field.setAccessible(true);
        return field.get(owner);
    }

    /** The queue finds the mapping until {@link #withdraw}, and takes its own references to it. */
    void offer(File file, FileMapping mapping) {
        synchronized (files) {
            files.put(file, mapping.file());
        }
    }

    void withdraw(File file) {
        synchronized (files) {
            files.remove(file);
        }
    }
}
