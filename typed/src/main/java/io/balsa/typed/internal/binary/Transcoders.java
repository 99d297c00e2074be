package io.balsa.typed.internal.binary;

import io.balsa.typed.internal.model.DeclaredType;
import io.balsa.typed.internal.model.DefaultValue;
import io.balsa.typed.internal.model.StoredNames;
import io.balsa.typed.internal.schema.Definition;
import io.balsa.typed.internal.schema.Scalar;
import io.balsa.typed.internal.table.Forms;
import io.balsa.typed.internal.table.RowReader;
import io.balsa.typed.internal.table.RowWriter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Builds the transcoders of the keys and rows of a table. */
final class Transcoders {
    private final Function<DeclaredType, Coder> coders;
    /** Records may contain themselves. */
    private final Map<DeclaredType, Transcoder> started = new HashMap<>();

    Transcoders(Function<DeclaredType, Coder> coders) {
        this.coders = coders;
    }

    /** For a scalar, enum or record that has no tag in a page, and is not null. */
    Transcoder plain(DeclaredType type) {
        if (Scalar.of(type.raw()) instanceof Scalar scalar) {
            return ScalarTranscoders.of(scalar);
        }
        if (type.raw().isEnum()) {
            return ScalarTranscoders.ofEnum(StoredNames.ofConstants(type.raw()));
        }
        if (started.get(type) instanceof Transcoder known) {
            return known;
        }
        RecordTranscoder record = new RecordTranscoder(type.raw(), coders.apply(type));
        started.put(type, record);
        List<RecordTranscoder.Slot> slots = new ArrayList<>();
        for (DeclaredType.Component component : type.components()) {
            byte[] absent = component.defaultValue() instanceof DefaultValue value
                    ? Forms.bytesOf(type.raw(), slots.size(), value.create())
                    : null;
            slots.add(new RecordTranscoder.Slot(
                    slots.size(), Definition.keyOf(component.name()), ofComponent(component), absent));
        }
        record.link(slots);
        return record;
    }

    private Transcoder ofComponent(DeclaredType.Component component) {
        Class<?> erased = component.source().getType();
        if (erased.isPrimitive()) {
            return plain(component.type());
        }
        return Forms.isTagged(erased) ? tagged(component.type()) : new OrNull(plain(component.type()));
    }

    Tagged tagged(DeclaredType type) {
        List<Case> cases = new ArrayList<>();
        if (type.raw() == List.class) {
            cases.add(new Case(Forms.LIST, null, 0, new Elements(tagged(type.content()))));
        } else if (type.raw() == Optional.class) {
            cases.add(new Case(Forms.OPTIONAL, null, 0, new Content(tagged(type.content()))));
        } else if (type.isSealedInterface()) {
            for (DeclaredType variant : type.variants()) {
                cases.add(new Case(-1, variant.raw(), Definition.keyOf(StoredNames.of(variant.raw())), plain(variant)));
            }
        } else if (!Forms.isTagged(type.raw())) {
            cases.add(new Case(-1, type.raw(), 0, plain(type)));
        }
        return new Tagged(cases.toArray(Case[]::new), type.isSealedInterface(), coders.apply(type));
    }

    /**
     * What may follow a tag.
     *
     * @param tag of a list or an optional; the tags of classes differ between tables
     * @param key of a type that a sealed interface permits
     */
    private record Case(int tag, @Nullable Class<?> type, int key, Transcoder content) {}

    /** Null, or a value after its tag. */
    static final class Tagged implements Transcoder {
        private final Case[] cases;
        private final boolean isSealed;
        private final Coder coder;

        private Tagged(Case[] cases, boolean isSealed, Coder coder) {
            this.cases = cases;
            this.isSealed = isSealed;
            this.coder = coder;
        }

        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            storeAfter(page.readByte(), page, out, offsets);
        }

        void storeAfter(int tag, RowReader page, Output.Buffered out, Offsets offsets) {
            Case found = caseOf(tag, page);
            if (found == null) {
                coder.writeNullable(tag == Forms.NULL ? null : page.read(tag), out);
            } else if (isSealed) {
                out.enter();
                out.putByte(Tags.VARIANT);
                out.putInt(found.key);
                found.content.store(page, out, offsets);
                out.leave();
            } else {
                found.content.store(page, out, offsets);
            }
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            if (page.isSortKey()) {
                page.stop();
            } else if (in.take(Tags.NULL)) {
                page.putByte(Forms.NULL);
            } else if (isSealed) {
                in.enter();
                in.expect(Tags.VARIANT);
                load(in.readInt(), in, page, offsets);
                in.leave();
            } else {
                load(0, in, page, offsets);
            }
        }

        private void load(int key, Input in, RowWriter page, Offsets offsets) {
            for (Case each : cases) {
                if (each.key == key) {
                    if (each.type == null) {
                        page.putByte(each.tag);
                    } else {
                        page.putTag(each.type);
                    }
                    each.content.load(in, page, offsets);
                    return;
                }
            }
            page.stop();
        }

        @Override
        public void skip(RowReader page) {
            int tag = page.readByte();
            if (caseOf(tag, page) instanceof Case found) {
                found.content.skip(page);
            } else if (tag != Forms.NULL) {
                var _ = page.read(tag);
            }
        }

        private @Nullable Case caseOf(int tag, RowReader page) {
            Class<?> type = page.classOf(tag);
            for (Case each : cases) {
                if (type == null ? each.tag == tag : each.type == type) {
                    return each;
                }
            }
            return null;
        }
    }

    private record OrNull(Transcoder content) implements Transcoder {
        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            if (page.readByte() == Forms.NULL) {
                out.putByte(Tags.NULL);
            } else {
                content.store(page, out, offsets);
            }
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            if (in.take(Tags.NULL)) {
                page.putByte(Forms.NULL);
            } else {
                page.putByte(1);
                content.load(in, page, offsets);
            }
        }

        @Override
        public void skip(RowReader page) {
            if (page.readByte() != Forms.NULL) {
                content.skip(page);
            }
        }
    }

    /** Of an optional. */
    private record Content(Transcoder content) implements Transcoder {
        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            if (page.take(Forms.NULL)) {
                out.putByte(Tags.LIST);
            } else {
                out.putByte(Tags.LIST | 1);
                content.store(page, out, offsets);
            }
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            if (in.take(Tags.LIST)) {
                page.putByte(Forms.NULL);
            } else if (in.take(Tags.LIST | 1) && in.peek() != Tags.NULL) {
                content.load(in, page, offsets);
            } else {
                page.stop();
            }
        }

        @Override
        public void skip(RowReader page) {
            content.skip(page);
        }
    }

    /** Of a list. */
    private record Elements(Transcoder element) implements Transcoder {
        @Override
        public void store(RowReader page, Output.Buffered out, Offsets offsets) {
            int size = page.readByte();
            out.enter();
            out.putHead(Tags.LIST, size);
            for (int i = 0; i < size; i++) {
                element.store(page, out, offsets);
            }
            out.leave();
        }

        @Override
        public void load(Input in, RowWriter page, Offsets offsets) {
            in.enter();
            int size = in.readLength(Tags.LIST);
            if (size >= RowWriter.MAX_LENGTH) {
                page.stop();
            }
            page.putByte(size);
            for (int i = 0; i < size && !page.isStopped(); i++) {
                element.load(in, page, offsets);
            }
            in.leave();
        }

        @Override
        public void skip(RowReader page) {
            for (int left = page.readByte(); left > 0; left--) {
                element.skip(page);
            }
        }
    }
}
