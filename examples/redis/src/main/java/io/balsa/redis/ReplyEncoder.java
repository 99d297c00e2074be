package io.balsa.redis;

import io.balsa.api.Reason;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.store.Result;
import io.balsa.redis.store.ValueType;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Arrays;
import java.util.List;

/** Turns the store's answers into the protocol's, as {@link Result} describes the former. Belongs to one sender. */
final class ReplyEncoder {
    private final ReplyWriter out;
    private final ElementEncoder elements;
    private final Redirection redirection;

    ReplyEncoder(ReplyWriter out, Redirection redirection) {
        this.out = out;
        this.elements = new ElementEncoder(out);
        this.redirection = redirection;
    }

    void encode(Reply reply) {
        byte[] bytes = reply.bytes();
        if (reply.kind == Reply.Kind.LOCAL) {
            out.raw(bytes, 0, bytes.length);
            return;
        }
        out.version(reply.version);
        Reason reason = reply.reason();
        Batch batch = reply.batch();
        if (reason != null) {
            boolean write = reply.kind == Reply.Kind.WRITE;
            out.error(write && reply.isUnknown() ? ErrorText.unknown(reason) : redirection.notApplied(reason, write));
        } else if (reply.kind == Reply.Kind.WRITE && bytes[0] == Result.ANSWER_TOO_LARGE) {
            out.error(ErrorText.WRITTEN_BUT_TOO_LARGE);
        } else if (batch != null) {
            encode(bytes, batch.parts());
        } else {
            encode(bytes, reply.shape);
        }
    }

    /** What the store answered to the requests among the parts of a transaction. */
    private void encode(byte[] answers, List<Batch.Part> parts) {
        if (answers[0] == Result.NIL) {
            out.nilArray();
        } else if (answers[0] == Result.TOO_MANY) {
            out.error(ErrorText.TRANSACTION_ANSWERS_TOO_MUCH);
        } else if (answers[0] != Result.MANY) {
            out.error(ErrorText.ofResult(answers[0]));
        } else {
            out.array(parts.size());
            int at = 1;
            for (Batch.Part part : parts) {
                out.version(part.version());
                if (part.shape() == null) {
                    out.raw(part.answer(), 0, part.answer().length);
                } else {
                    int start = at + Integer.BYTES;
                    at = start
                            + ByteBuffer.wrap(answers)
                                    .order(ByteOrder.LITTLE_ENDIAN)
                                    .getInt(at);
                    encode(Arrays.copyOfRange(answers, start, at), part.shape());
                }
            }
        }
    }

    /** Writes what the store answered. */
    void encode(byte[] answer, Shape shape) {
        switch (answer[0]) {
            case Result.NIL -> nil(shape);
            case Result.OK -> ok(shape);
            case Result.INTEGER -> integer(longAt(answer, 1), shape);
            case Result.BYTES -> bytes(answer, shape);
            case Result.LIST -> elements.list(answer, answer.length, shape);
            case Result.SCAN -> scan(answer, shape);
            default -> out.error(ErrorText.ofResult(answer[0]));
        }
    }

    private void nil(Shape shape) {
        if (shape == Shape.YES_OR_NO) {
            out.integer(0);
        } else if (shape == Shape.TYPE) {
            out.status("none");
        } else if (shape == Shape.LIST || shape == Shape.PLACE) {
            out.nilArray();
        } else {
            out.nil();
        }
    }

    private void ok(Shape shape) {
        if (shape == Shape.YES_OR_NO) {
            out.integer(1);
        } else {
            out.status("OK");
        }
    }

    private void bytes(byte[] answer, Shape shape) {
        if (shape == Shape.SCORE) {
            out.real(ElementEncoder.scoreAt(answer, 1));
        } else {
            out.bulk(answer, 1, answer.length - 1);
        }
    }

    private void integer(long value, Shape shape) {
        if (shape == Shape.OK) {
            out.status("OK");
        } else if (shape == Shape.TYPE) {
            ValueType type = ValueType.of((int) value);
            out.status(type == null ? "unknown" : type.redisName());
        } else if (shape == Shape.TIME) {
            out.array(2).bulk(Long.toString(value / 1000)).bulk(Long.toString(value % 1000 * 1000));
        } else if (shape == Shape.SECONDS && value >= 0) {
            out.integer(value / 1000 + (value % 1000 >= 500 ? 1 : 0));
        } else {
            out.integer(value);
        }
    }

    private void scan(byte[] answer, Shape shape) {
        int end = answer.length - Long.BYTES;
        out.array(2).bulk(Long.toUnsignedString(longAt(answer, end)));
        elements.list(answer, end, shape);
    }

    static long longAt(byte[] answer, int at) {
        return ByteBuffer.wrap(answer).order(ByteOrder.LITTLE_ENDIAN).getLong(at);
    }
}
