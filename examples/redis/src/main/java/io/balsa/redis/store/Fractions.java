package io.balsa.redis.store;

import java.math.BigDecimal;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** The operations that add to numbers with a fraction. */
final class Fractions {
    private static final byte[] ZERO = {'0'};

    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final Target<HashValue> target;
    private final Name field = new Name();

    Fractions(KeyTable table, RequestReader request, Answer answer) {
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.target = new Target<>(table, request, answer, new HashValue());
    }

    void addToValue() {
        byte[] delta = request.readBytes();
        request.readBlob();
        if (answer.refusedUnless(request.isComplete())) {
            return;
        }
        Entry entry = table.find(request.buffer(), request.blobOffset(), request.blobLength());
        if (answer.refusedUnless(entry, ValueType.STRING)) {
            return;
        }
        byte[] sum = sum(
                entry == null ? ZERO : entry.value,
                entry == null ? ZERO.length : entry.valueLength,
                delta,
                Result.NOT_A_FRACTION);
        if (sum != null) {
            Entry changed = table.writableAt(request.buffer(), request.blobOffset(), request.blobLength());
            changed.copyValue(new UnsafeBuffer(sum), 0, sum.length);
            table.valueChanged(changed);
            table.events().raise(EventClasses.STRING, "incrbyfloat", changed.key);
            answer.putBytesOrNil(sum);
        }
    }

    void addToField() {
        changeField();
        target.release();
    }

    private void changeField() {
        byte[] delta = request.readBytes();
        target.readKey();
        field.read(request);
        if (answer.refusedUnless(request.isComplete()) || target.isRefused()) {
            return;
        }
        byte[] old = target.value().get(field);
        byte[] value = old == null ? ZERO : old;
        byte[] sum = sum(value, value.length, delta, Result.FIELD_NOT_A_FRACTION);
        if (sum != null) {
            target.toChange().put(field, sum);
            target.changed("hincrbyfloat");
            answer.putBytesOrNil(sum);
        }
    }

    /** The sum, or null after an error was answered. @param ifNone what to answer when the value is no number */
    private byte @Nullable [] sum(byte[] value, int length, byte[] delta, byte ifNone) {
        BigDecimal number = Fraction.parse(value, 0, length);
        BigDecimal added = Fraction.parse(delta, 0, delta.length);
        byte[] sum = number == null || added == null ? null : Fraction.sum(number, added);
        if (sum == null) {
            answer.put(number == null || added == null ? ifNone : Result.NOT_FINITE);
        }
        return sum;
    }
}
