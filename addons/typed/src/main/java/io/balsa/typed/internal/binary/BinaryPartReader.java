package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.ClassCache;
import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.state.Part;
import io.balsa.typed.internal.state.PartReader;
import java.io.InputStream;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Reads a binary state piece by piece. */
public final class BinaryPartReader implements PartReader {
    /** By the class of the state, so that later snapshots find the coders compiled. */
    private static final ClassValue<Map<Part, Coder>> CODERS = new ClassCache<>() {
        @Override
        protected Map<Part, Coder> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    private final Coders factory = new Coders();
    private final Map<Part, Coder> coders;
    private final Input in;

    public BinaryPartReader(Class<?> state, InputStream stream) {
        coders = CODERS.get(state);
        in = new Input(stream);
        in.expect(Tags.MARKER);
    }

    @Override
    public @Nullable Object read(Part part) {
        return coderOf(part).readNullable(in);
    }

    @Override
    public long hashRows(Part table) {
        return ((TableCoder) coderOf(table)).hashRows(in);
    }

    private Coder coderOf(Part part) {
        Coder coder = coders.get(part);
        if (coder == null) {
            coder = factory.of(part.type);
            coders.put(part, coder);
        }
        return coder;
    }

    @Override
    public boolean readItems(Part part, IntConsumer items) {
        // The depth must be that of a restore, which does not count optionals.
        if (part.kind == Part.Kind.OPTIONAL) {
            readEach(part, items);
        } else {
            in.enter();
            readEach(part, items);
            in.leave();
        }
        return true;
    }

    private void readEach(Part part, IntConsumer items) {
        switch (part.kind) {
            case RECORD -> {
                in.expect(Tags.RECORD);
                while (!in.take(Tags.END)) {
                    items.accept(readMember(part));
                }
            }
            case SEALED -> {
                in.expect(Tags.VARIANT);
                items.accept(readMember(part));
            }
            default -> IntStream.range(0, in.readLength(Tags.LIST)).forEach(items);
        }
    }

    private int readMember(Part part) {
        int position = part.names().stream().map(Definition::keyOf).toList().indexOf(in.readInt());
        Input.require(position >= 0, "the bytes have an unknown component or type");
        return position;
    }

    @Override
    public void expectEnd() {
        in.expectEnd();
    }
}
