package io.balsa.typed;

import io.balsa.typed.internal.schema.Schema;
import io.balsa.typed.internal.state.PartReader;
import java.io.InputStream;

/** A codec whose format follows the declared types, so that a schema describes its bytes. Keeps Jackson's classes from its callers. */
interface ValidatingCodec<T> extends Codec<T> {
    /** The name of the format in a schema. */
    String format();

    /** Throws an unchecked exception if a command or query does not fit the schema. */
    void validate(Schema schema, Schema.Root root, byte[] bytes);

    /** As {@link #decode}, without the checks that {@link #validate} has made. */
    T decodeValidated(byte[] bytes);

    /** As {@link #decode}, but refuses the components of a reply that its type neither has nor has removed. */
    T decodeWhole(byte[] bytes);

    /** As {@link #encode}, without the marks for the order of a reply's sorted collections. */
    byte[] encodeUnmarked(T reply);

    /** Reads a state that this codec wrote, piece by piece. */
    PartReader partReader(InputStream in);
}
