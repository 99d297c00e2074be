package io.balsa.redis;

import io.balsa.redis.resp.Real;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.store.Result;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** Writes the elements of a list that the store answered, as {@link Result} describes it, in the {@link Shape} that a command wants. */
final class ElementEncoder {
    private final ReplyWriter out;

    ElementEncoder(ReplyWriter out) {
        this.out = out;
    }

    /** Writes a whole list. */
    void list(byte[] answer, int end, Shape shape) {
        int count = count(answer, end);
        if (count == 0 && (shape == Shape.FIRST || shape == Shape.NUMBER)) {
            out.nil();
        }
        switch (shape) {
            case MAP -> out.map(count / 2);
            case SET -> out.set(count);
            case FIRST, NUMBER, SCORE -> {}
            case PAIRS, FIELDS -> out.array(out.version() == 3 ? count / 2 : count);
            default -> out.array(count);
        }
        elements(answer, end, shape);
    }

    /** Writes the elements of a list without its header. */
    void elements(byte[] answer, int end, Shape shape) {
        int at = 1;
        for (int i = 0; at < end; i++) {
            int length = lengthAt(answer, at);
            at += lengthOfLength(answer, at);
            if (length < 0) {
                out.nil();
            } else {
                if ((shape == Shape.PAIRS || shape == Shape.FIELDS) && i % 2 == 0 && out.version() == 3) {
                    out.array(2);
                }
                element(answer, at, length, ofElement(shape, i));
                at += length;
            }
        }
    }

    private static Shape ofElement(Shape shape, int index) {
        boolean isName = index % 2 == 0;
        return switch (shape) {
            case NUMBER, NUMBERS -> Shape.NUMBER;
            case SCORE, SCORES -> Shape.SCORE;
            case PAIR, PAIRS -> isName ? Shape.PLAIN : Shape.SCORE;
            case SCORED_SCAN -> isName ? Shape.PLAIN : Shape.SCORED_SCAN;
            case PLACE -> index == 0 ? Shape.NUMBER : Shape.SCORE;
            default -> Shape.PLAIN;
        };
    }

    private void element(byte[] answer, int at, int length, Shape shape) {
        switch (shape) {
            case PLAIN -> out.bulk(answer, at, length);
            case NUMBER -> out.integer(length == 1 ? answer[at] : ReplyEncoder.longAt(answer, at));
            case SCORED_SCAN -> out.bulk(Real.format(scoreAt(answer, at)));
            default -> out.real(scoreAt(answer, at));
        }
    }

    static double scoreAt(byte[] answer, int at) {
        return ByteBuffer.wrap(answer).order(ByteOrder.LITTLE_ENDIAN).getDouble(at);
    }

    /** How many elements a list has that ends there. */
    static int count(byte[] answer, int end) {
        int count = 0;
        for (int at = 1; at < end; count++) {
            at += lengthOfLength(answer, at) + Math.max(0, lengthAt(answer, at));
        }
        return count;
    }

    /** Length of the element at {@code at}; -1 for nil. */
    private static int lengthAt(byte[] answer, int at) {
        int value = 0;
        int shift = 0;
        for (int i = at; ; i++, shift += 7) {
            value |= (answer[i] & 0x7f) << shift;
            if (answer[i] >= 0) {
                return value - 1;
            }
        }
    }

    private static int lengthOfLength(byte[] answer, int at) {
        int i = at;
        while (answer[i] < 0) {
            i++;
        }
        return i - at + 1;
    }
}
