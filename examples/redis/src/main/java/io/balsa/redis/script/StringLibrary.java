package io.balsa.redis.script;

import static io.balsa.redis.script.Values.NIL;

import java.util.Arrays;

/** {@code string}, and the methods of strings. */
final class StringLibrary {
    static final Table ALL = new Library()
            .function("len", args -> (double) args.string(1).length())
            .function("sub", StringLibrary::part)
            .function("upper", args -> changed(args, 'a', 'z'))
            .function("lower", args -> changed(args, 'A', 'Z'))
            .function("rep", StringLibrary::repeat)
            .function("reverse", StringLibrary::reverse)
            .function("byte", StringLibrary::codes)
            .function("char", StringLibrary::ofCodes)
            .function("format", Formatter::format)
            .function("find", args -> search(args, true))
            .function("match", args -> search(args, false))
            .function("gmatch", StringLibrary::all)
            .function("gfind", StringLibrary::all)
            .function("gsub", args -> new Substitution(args).result())
            .build();

    private static final String SPECIAL = "^$*+?.([%-";

    private StringLibrary() {}

    /** Position from the left, of one that may count from the right. */
    private static int place(long position, int length) {
        return Math.clamp(position < 0 ? length + position + 1 : position, 0, length + 1);
    }

    private static Object part(Args args) {
        byte[] text = args.bytes(1);
        int first = Math.max(1, place(args.longValue(2), text.length));
        int last = Math.min(text.length, place(args.longValue(3, -1), text.length));
        return first > last ? Bytes.EMPTY : args.lua.string(text, first - 1, last - first + 1);
    }

    private static Object changed(Args args, char from, char to) {
        byte[] text = copy(args);
        for (int i = 0; i < text.length; i++) {
            if (text[i] >= from && text[i] <= to) {
                text[i] ^= 0x20;
            }
        }
        return new Bytes(text);
    }

    private static byte[] copy(Args args) {
        byte[] text = args.bytes(1);
        return args.lua.copy(text, 0, text.length);
    }

    private static Object reverse(Args args) {
        byte[] text = copy(args);
        for (int i = 0, j = text.length - 1; i < j; i++, j--) {
            byte first = text[i];
            text[i] = text[j];
            text[j] = first;
        }
        return new Bytes(text);
    }

    private static Object repeat(Args args) {
        byte[] text = args.bytes(1);
        // Lua would cut a count of 2^31 or more down to 32 bits; no string that long fits anyway.
        long length = (long) Math.clamp(args.number(2), 0, Integer.MAX_VALUE) * text.length;
        args.budget.charge(Bytes.OVERHEAD + length);
        byte[] repeated = Arrays.copyOf(text, Budget.stringLength(length));
        for (long filled = text.length; filled < length; filled *= 2) {
            System.arraycopy(repeated, 0, repeated, (int) filled, (int) Math.min(filled, length - filled));
        }
        return new Bytes(repeated);
    }

    private static Object codes(Args args) {
        byte[] text = args.bytes(1);
        int position = place(args.longValue(2, 1), text.length);
        int first = Math.max(1, position);
        int last = Math.min(text.length, place(args.longValue(3, position), text.length));
        int count = Math.max(0, last - first + 1);
        if (count > Args.MAX_RESULTS - args.count()) {
            throw args.error("stack overflow (string slice too long)");
        }
        Object[] codes = new Object[count];
        Arrays.setAll(codes, i -> (double) (text[first - 1 + i] & 0xff));
        return codes;
    }

    private static Object ofCodes(Args args) {
        Buffer text = args.buffer();
        for (int i = 1; i <= args.count(); i++) {
            int code = args.intValue(i);
            if (code < 0 || code > 0xff) {
                throw args.bad(i, "invalid value");
            }
            text.add(code);
        }
        return text.finish();
    }

    private static Object search(Args args, boolean returnsPlace) {
        byte[] text = args.bytes(1);
        Bytes pattern = args.string(2);
        int from = Math.max(1, place(args.longValue(3, 1), text.length)) - 1;
        if (returnsPlace && (Values.isTrue(args.get(4)) || isPlain(pattern))) {
            return findPlain(text, pattern.array, from, args.budget);
        }
        Matcher matcher = new Matcher(args, text, pattern, true);
        for (int at = from; at <= (matcher.isAnchored() ? from : text.length); at++) {
            int end = matcher.matchAt(at);
            if (end >= 0 && returnsPlace) {
                Object[] captures = matcher.hasCaptures() ? matcher.captures(at, end) : Values.NONE;
                return Interpreter.prepend(at + 1.0, Interpreter.prepend((double) end, captures));
            } else if (end >= 0) {
                return matcher.captures(at, end);
            }
        }
        return NIL;
    }

    private static boolean isPlain(Bytes pattern) {
        for (int i = 0; i < pattern.length() && pattern.array[i] != 0; i++) {
            if (SPECIAL.indexOf(pattern.array[i]) >= 0) {
                return false;
            }
        }
        return true;
    }

    private static Object findPlain(byte[] text, byte[] part, int from, Budget budget) {
        for (int at = from; at <= text.length - part.length; at++) {
            int same = Arrays.mismatch(text, at, at + part.length, part, 0, part.length);
            if (same < 0) {
                return Values.all(at + 1.0, (double) at + part.length);
            }
            budget.scan(same);
        }
        return NIL;
    }

    private static Object all(Args args) {
        Bytes text = args.string(1);
        Bytes pattern = args.string(2);
        int[] next = {0};
        args.budget.charge(Native.SIZE);
        Native.Body iterator = call -> {
            Matcher matcher = new Matcher(call, text.array, pattern, false);
            for (int at = next[0]; at <= text.length(); at++) {
                int end = matcher.matchAt(at);
                if (end >= 0) {
                    next[0] = end == at ? end + 1 : end;
                    return matcher.captures(at, end);
                }
            }
            return Values.NONE;
        };
        return new Native(iterator, text, pattern);
    }

    /** One {@code gsub}. */
    private static final class Substitution {
        private final Args args;
        private final byte[] text;
        private final Matcher matcher;
        private final Object replacement;
        private final int most;
        private final Buffer out;

        Substitution(Args args) {
            this.args = args;
            text = args.bytes(1);
            matcher = new Matcher(args, text, args.string(2), true);
            most = args.intValue(4, Integer.MAX_VALUE);
            replacement = Values.isText(args.get(3)) ? args.string(3) : args.get(3);
            if (!(replacement instanceof Bytes || replacement instanceof Table || Values.isFunction(replacement))) {
                throw args.bad(3, "string/function/table expected");
            }
            out = args.buffer();
        }

        Object result() {
            int at = 0;
            int copied = 0;
            int count = 0;
            while (count < most && at <= (matcher.isAnchored() ? 0 : text.length)) {
                int end = matcher.matchAt(at);
                if (end >= 0) {
                    count++;
                    out.add(text, copied, at - copied);
                    replace(at, end);
                    copied = end;
                }
                at = Math.max(end, at + 1);
            }
            return Values.all(out.add(text, copied, text.length - copied).finish(), (double) count);
        }

        private void replace(int from, int to) {
            if (replacement instanceof Bytes template) {
                fill(template.array, from, to);
                return;
            }
            Object value = replacement instanceof Table
                    ? args.lua.operators.get(replacement, matcher.capture(0, from, to), Operators.UNNAMED)
                    : Values.first(args.lua.call(replacement, matcher.captures(from, to)));
            if (!Values.isTrue(value)) {
                out.add(text, from, to - from);
            } else if (Values.isText(value)) {
                out.add(Values.text(value).array);
            } else {
                throw args.error("invalid replacement value (a " + Values.typeName(value) + ")");
            }
        }

        /** Adds the replacement, where {@code %1} stands for the first capture. */
        private void fill(byte[] template, int from, int to) {
            for (int i = 0; i < template.length; i++) {
                boolean isEscaped = template[i] == '%';
                // After a trailing % Lua reads the zero that ends a C string.
                byte next = !isEscaped ? template[i] : ++i < template.length ? template[i] : 0;
                if (!isEscaped || next < '0' || next > '9') {
                    out.add(next);
                } else if (next == '0') {
                    out.add(text, from, to - from);
                } else {
                    out.add(Values.text(matcher.capture(next - '1', from, to)).array);
                }
            }
        }
    }
}
