package io.balsa.redis.script;

import java.util.ArrayList;
import java.util.List;

/**
 * {@code struct}: numbers and strings as bytes. Formats are those of the library in Redis: {@code <} and {@code >} for the order of bytes,
 * {@code !4} for alignment, {@code b h i l} and {@code B H I L T} for integers (also {@code i3}), {@code f d}, {@code s} and {@code c4}, where
 * {@code c0} has the length before it, and {@code x}.
 */
final class StructLibrary {
    static final Table ALL = new Library()
            .function("pack", args -> new StructLibrary(args).pack())
            .function("unpack", args -> new StructLibrary(args).unpack())
            .function("size", args -> new StructLibrary(args).size())
            .build();

    private static final int LONGEST_INTEGER = 32;

    private final Args args;
    private final byte[] format;
    private final int formatLength;
    private int at;
    private boolean isBigEndian;
    private int alignment = 1;
    private char kind;
    /** Of the present item in bytes; 0 when the data decide. */
    private int length;

    private StructLibrary(Args args) {
        this.args = args;
        this.format = args.bytes(1);
        this.formatLength = args.string(1).lengthInC();
    }

    /** Moves to the next item. */
    private boolean next() {
        while (at < formatLength && " <>=!".indexOf(format[at]) >= 0) {
            args.budget.step();
            byte option = format[at++];
            isBigEndian = option == '>' || option != '<' && option != '=' && isBigEndian;
            alignment = option == '!' ? readNumber(Long.BYTES) : alignment;
            if (Integer.bitCount(alignment) != 1) {
                throw args.error("alignment " + alignment + " is not a power of 2");
            }
        }
        if (at == formatLength) {
            return false;
        }
        args.budget.step();
        kind = (char) (format[at++] & 0xff);
        length = switch (kind) {
            case 'b', 'B', 'x' -> 1;
            case 'h', 'H' -> 2;
            case 'i', 'I' -> readNumber(4);
            case 'l', 'L', 'T', 'd' -> 8;
            case 'f' -> 4;
            case 'c' -> readNumber(1);
            case 's' -> 0;
            default -> throw args.bad(1, "invalid format option '" + kind + "'");
        };
        if (kind != 'c' && length > LONGEST_INTEGER) {
            throw args.error("integral size " + length + " is larger than limit of " + LONGEST_INTEGER);
        }
        return true;
    }

    private int readNumber(int absent) {
        int from = at;
        long number = 0;
        while (at < formatLength && format[at] >= '0' && format[at] <= '9') {
            number = 10 * number + format[at++] - '0';
            if (number > Integer.MAX_VALUE) {
                throw args.error("integral size overflow");
            }
        }
        return from == at ? absent : (int) number;
    }

    /** Bytes between a position and the present item. */
    private int padding(long position) {
        int unit = length == 0 || kind == 'c' ? 1 : Math.min(length, alignment);
        return (unit - ((int) position & unit - 1)) & unit - 1;
    }

    private Object pack() {
        Buffer out = args.buffer();
        int argument = 2;
        while (next()) {
            out.add(new byte[padding(out.length())]);
            if (kind == 'x') {
                out.add(0);
            } else if (kind == 's' || kind == 'c') {
                text(out, argument++);
            } else {
                number(out, argument++);
            }
        }
        return out.finish();
    }

    /** Redis has a nil after the last argument. */
    private void require(int argument, String type) {
        if (argument == args.count() + 1) {
            throw args.bad(argument, type + " expected, got nil");
        }
        args.budget.touch(args.get(argument));
    }

    private void text(Buffer out, int argument) {
        require(argument, "string");
        byte[] text = args.bytes(argument);
        if (length > text.length) {
            throw args.bad(argument + 1, "string too short");
        }
        out.add(text, 0, length == 0 ? text.length : length);
        if (kind == 's') {
            out.add(0);
        }
    }

    private void number(Buffer out, int argument) {
        require(argument, "number");
        double value = args.number(argument);
        long bits = switch (kind) {
            case 'f' -> Float.floatToRawIntBits((float) value);
            case 'd' -> Double.doubleToRawLongBits(value);
            default -> Numbers.toUnsigned(value);
        };
        for (int i = 0; i < length; i++) {
            int significance = isBigEndian ? length - 1 - i : i;
            out.add(significance < Long.BYTES ? (int) (bits >> Byte.SIZE * significance) : 0);
        }
    }

    private Object unpack() {
        byte[] data = args.bytes(2);
        long position = args.longValue(3, 1) - 1;
        if (position == -1) {
            throw args.bad(3, "offset must be 1 or greater");
        }
        List<Object> values = new ArrayList<>();
        while (next()) {
            position += padding(position);
            requireData(data, position, length);
            if (values.size() + args.count() + 2 > Args.MAX_RESULTS) {
                throw args.error("stack overflow (too many results)");
            }
            if (kind == 'c' && length == 0) {
                Double size = values.isEmpty() ? null : Values.number(values.removeLast());
                if (size == null) {
                    throw args.error("format 'c0' needs a previous size");
                }
                length = requireData(data, position, Numbers.toLong(size));
            } else if (kind == 's') {
                length = endOfText(data, (int) position) - (int) position;
            }
            if (kind != 'x') {
                values.add(args.keep(value(data, (int) position)));
            }
            position += length + (kind == 's' ? 1 : 0);
        }
        values.add(position + 1.0);
        return values.toArray();
    }

    private int requireData(byte[] data, long position, long count) {
        if (position < 0 || count < 0 || count > data.length - position) {
            throw args.bad(2, "data string too short");
        }
        return (int) count;
    }

    private int endOfText(byte[] data, int from) {
        for (int i = from; i < data.length; i++) {
            if (data[i] == 0) {
                return i;
            }
        }
        throw args.error("unfinished string in data");
    }

    private Object value(byte[] data, int position) {
        if (kind == 'c' || kind == 's') {
            return args.lua.string(data, position, length);
        }
        long bits = 0;
        for (int i = 0; i < length; i++) {
            bits = bits << Byte.SIZE | data[position + (isBigEndian ? i : length - 1 - i)] & 0xff;
        }
        int unused = Math.max(0, Long.SIZE - Byte.SIZE * length);
        return switch (kind) {
            case 'f' -> (double) Float.intBitsToFloat((int) bits);
            case 'd' -> Double.longBitsToDouble(bits);
            case 'b', 'h', 'i', 'l' -> (double) (bits << unused >> unused);
            default -> Numbers.ofUnsigned(bits);
        };
    }

    private Object size() {
        long size = 0;
        while (next()) {
            if (length == 0 && (kind == 's' || kind == 'c')) {
                throw args.bad(1, "option '" + (kind == 's' ? "s" : "c0") + "' has no fixed size");
            }
            size += padding(size) + (long) length;
        }
        return (double) size;
    }
}
