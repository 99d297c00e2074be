package io.balsa.typed.internal.state;

import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/** Reads an encoded state piece by piece. Malformed bytes and failures of the stream throw unchecked exceptions. */
public interface PartReader {
    /** Decodes the next value as a restore would. */
    @Nullable
    Object read(Part part);

    /**
     * Reads the next value, which is neither null nor a leaf, without building it.
     *
     * @param items is given the position of each item, or the number of the permitted type, and must read that item
     * @return false, with nothing read, if this value can only be read whole
     */
    boolean readItems(Part part, IntConsumer items);

    /** Throws unless the bytes end here. */
    void expectEnd();
}
