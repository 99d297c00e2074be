package io.balsa.typed.internal.binary;

import io.balsa.api.ResultWriter;
import io.balsa.typed.internal.schema.Limits;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** The input and output that a replica or client reuses for one call after another. One thread at a time. */
public final class Flyweights {
    private @Nullable Input input;
    private Output.@Nullable ToResult output;

    Input input(DirectBuffer bytes, int offset, int length, Purpose purpose, Limits limits) {
        if (input == null || !input.tryReuse(bytes, offset, length, purpose, limits)) {
            input = new Input(bytes, offset, length, purpose, limits);
        }
        return input;
    }

    Output output(ResultWriter result) {
        if (output == null || output.result != result) {
            output = new Output.ToResult(result);
        }
        output.resetDepth();
        return output;
    }
}
