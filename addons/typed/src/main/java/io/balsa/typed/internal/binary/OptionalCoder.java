package io.balsa.typed.internal.binary;

import java.util.Optional;

/** An optional: a list of at most one value. As in JSON, it is not a level of nesting. */
record OptionalCoder(Coder content) implements Coder {
    @Override
    public void write(Object value, Output out) {
        Optional<?> optional = (Optional<?>) value;
        out.putHead(Tags.LIST, optional.isPresent() ? 1 : 0);
        if (optional.isPresent()) {
            content.write(optional.get(), out);
        }
    }

    @Override
    public Object read(Input in) {
        if (in.take(Tags.LIST)) {
            return Optional.empty();
        }
        in.expect(Tags.LIST | 1);
        return Optional.of(content.read(in));
    }
}
