package io.balsa.testing;

import java.lang.ref.Reference;
import java.lang.reflect.Array;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.agrona.UnsafeApi;
import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes that objects retain by walking their references, with the layout of the running JVM. Direct buffers count with their
 * capacity. Every object counts once, for the first root that reaches it, so a first root can absorb what all roots share.
 */
public final class Footprint {
    private static final int ALIGNMENT = 8;
    private static final int REFERENCE_BYTES = UnsafeApi.arrayIndexScale(Object[].class);
    private static final long HEADER_BYTES = UnsafeApi.objectFieldOffset(Integer.class, "value");

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final Map<Class<?>, Layout> layouts = new HashMap<>();
    private final Map<String, Long> bytesByField = new HashMap<>();
    private final Predicate<Object> isExcluded;

    private record Link(long offset, String name) {}

    private record Layout(long bytes, List<Link> links) {}

    /** {@code field}: the last field of a Balsa class on the way to the object. */
    private record Found(Object object, String field) {}

    /** @param isExcluded objects that do not count, and whose references are not followed */
    public Footprint(Predicate<Object> isExcluded) {
        this.isExcluded = isExcluded;
    }

    /** Bytes that are reachable from this object, and not from one that was measured before. */
    public long of(Object root) {
        bytesByField.clear();
        ArrayDeque<Found> queue = new ArrayDeque<>();
        add(queue, root, "root");
        long total = 0;
        for (Found found = queue.poll(); found != null; found = queue.poll()) {
            long bytes = visit(found, queue);
            bytesByField.merge(found.field(), bytes, Long::sum);
            total += bytes;
        }
        return total;
    }

    /** The fields that held most in the last measurement, one on a line. */
    public String largest(int count) {
        return bytesByField.entrySet().stream()
                .sorted(Map.Entry.<String, Long>comparingByValue().reversed())
                .limit(count)
                .map(entry -> entry.getValue() + " " + entry.getKey())
                .collect(Collectors.joining("\n"));
    }

    private void add(ArrayDeque<Found> queue, @Nullable Object object, String field) {
        boolean isOfJvm = object instanceof Class
                || object instanceof ClassLoader
                || object instanceof Thread
                || object instanceof Enum
                || object instanceof Reference
                || object instanceof System.Logger;
        if (object != null && !isOfJvm && !isExcluded.test(object) && seen.add(object)) {
            queue.add(new Found(object, field));
        }
    }

    private long visit(Found found, ArrayDeque<Found> queue) {
        Object object = found.object();
        Class<?> type = object.getClass();
        if (object instanceof Object[] elements) {
            for (Object element : elements) {
                add(queue, element, found.field());
            }
        }
        if (type.isArray()) {
            return aligned(
                    UnsafeApi.arrayBaseOffset(type) + (long) Array.getLength(object) * UnsafeApi.arrayIndexScale(type));
        }
        Layout layout = layouts.computeIfAbsent(type, Footprint::layoutOf);
        boolean isOurs = type.getName().startsWith("io.balsa.");
        for (Link link : layout.links()) {
            add(queue, UnsafeApi.getReference(object, link.offset()), isOurs ? link.name() : found.field());
        }
        return layout.bytes() + (object instanceof ByteBuffer buffer && buffer.isDirect() ? buffer.capacity() : 0);
    }

    private static Layout layoutOf(Class<?> type) {
        long end = HEADER_BYTES;
        List<Link> links = new ArrayList<>();
        for (Class<?> level = type; level != null; level = level.getSuperclass()) {
            for (Field field : level.getDeclaredFields()) {
                if (Modifier.isStatic(field.getModifiers())) {
                    continue;
                }
                long offset = UnsafeApi.objectFieldOffset(field);
                if (field.getType().isPrimitive()) {
                    end = Math.max(
                            end,
                            offset + UnsafeApi.arrayIndexScale(field.getType().arrayType()));
                } else {
                    end = Math.max(end, offset + REFERENCE_BYTES);
                    links.add(new Link(offset, level.getSimpleName() + "." + field.getName()));
                }
            }
        }
        return new Layout(aligned(end), links);
    }

    private static long aligned(long bytes) {
        return (bytes + ALIGNMENT - 1) / ALIGNMENT * ALIGNMENT;
    }
}
