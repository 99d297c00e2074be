package io.balsa.internal.platform;

import java.lang.reflect.Field;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Loads and verifies the classes of a start's later steps on another thread, while the caller's thread runs the earlier ones. It initializes no
 * class and opens nothing, so it cannot deadlock with an initializer, and a start that fails has nothing to undo.
 */
public final class ClassPreloader {
    /** In the order of their use. By name, because the journal and the transport are optional modules. */
    private static final List<String> OF_PORTS = List.of(
            "net.openhft.chronicle.core.Jvm",
            "net.openhft.chronicle.wire.Wires",
            "net.openhft.chronicle.wire.BinaryWire",
            "net.openhft.chronicle.bytes.internal.ChunkedMappedBytes",
            "io.balsa.journal.chronicle.ChronicleRecordStore",
            "io.balsa.journal.RecordJournal",
            "net.openhft.chronicle.queue.impl.single.StoreAppender",
            "io.balsa.transport.aeron.AeronTransport",
            "io.aeron.driver.DriverConductor",
            "io.aeron.driver.PublicationImage",
            "io.aeron.driver.NetworkPublication");

    private static final Set<Class<?>> STARTED = ConcurrentHashMap.newKeySet();

    private final Set<Class<?>> visited = new HashSet<>();

    private ClassPreloader() {}

    /** Returns at once. Does nothing on a single processor, or if it was called for that class before. */
    public static void start(Class<?> loop) {
        if (Runtime.getRuntime().availableProcessors() > 1 && STARTED.add(loop)) {
            Thread.ofPlatform().daemon().name("balsa-preload").start(() -> load(OF_PORTS, loop));
        }
    }

    /** Loads these classes, the types of their fields, and so on. */
    static void load(List<String> names, Class<?> last) {
        ClassPreloader preloader = new ClassPreloader();
        for (String name : names) {
            try {
                preloader.visit(Class.forName(name, false, last.getClassLoader()));
            } catch (ClassNotFoundException | LinkageError absent) {
                // If the start needs the class, it fails in the same way and reports that.
            }
        }
        preloader.visit(last);
    }

    private void visit(Class<?> type) {
        if (type.getClassLoader() == null || !visited.add(type)) {
            return;
        }
        try {
            // HotSpot links a class, and so verifies it, before it lists the fields.
            for (Field field : type.getDeclaredFields()) {
                visit(field.getType());
            }
        } catch (LinkageError absent) {
            // A field may have a type of an optional library.
        }
    }
}
