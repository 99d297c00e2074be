package io.balsa.redis.script;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.Locale;

/** {@code string.format}, which Lua leaves to C's {@code sprintf}. */
final class Formatter {
    private static final String FLAGS = "-+ #0";
    private static final int MOST_DIGITS = 2;
    /** Lua copies a string of this length or more by itself, so that a zero byte does not end it. */
    private static final int LONG_STRING = 100;

    private final Args args;
    private final byte[] format;
    private final Buffer out;
    private int at;
    private int argument = 1;

    private String flags = "";
    private int width;
    /** -1 for none. */
    private int precision;

    private Formatter(Args args) {
        this.args = args;
        this.format = args.bytes(1);
        this.out = args.buffer();
    }

    static Object format(Args args) {
        return new Formatter(args).format();
    }

    private Bytes format() {
        while (at < format.length) {
            byte next = format[at++];
            if (next != '%') {
                out.add(next);
            } else if (at < format.length && format[at] == '%') {
                out.add(format[at++]);
            } else {
                if (++argument > args.count()) {
                    throw args.bad(argument, "no value");
                }
                args.budget.touch(args.get(argument));
                readSpecification();
                convert(at < format.length ? (char) (format[at++] & 0xff) : 0);
            }
        }
        return out.finish();
    }

    private void readSpecification() {
        int first = at;
        while (at < format.length && FLAGS.indexOf(format[at]) >= 0) {
            at++;
        }
        if (at - first > FLAGS.length()) {
            throw args.error("invalid format (repeated flags)");
        }
        flags = new String(format, first, at - first, ISO_8859_1);
        width = readNumber();
        precision = -1;
        if (at < format.length && format[at] == '.') {
            at++;
            precision = readNumber();
        }
    }

    private int readNumber() {
        int first = at;
        int number = 0;
        while (at < format.length && format[at] >= '0' && format[at] <= '9') {
            number = 10 * number + format[at++] - '0';
            if (at - first > MOST_DIGITS) {
                throw args.error("invalid format (width or precision too long)");
            }
        }
        return number;
    }

    private void convert(char conversion) {
        switch (conversion) {
            case 'c' -> character((char) (args.intValue(argument) & 0xff));
            case 's' -> string(args.string(argument));
            case 'q' -> quote(args.bytes(argument));
            case 'd', 'i' -> {
                long value = args.longValue(argument);
                integer(sign(value < 0), Long.toUnsignedString(Math.abs(value)), false);
            }
            case 'u', 'o', 'x', 'X' -> unsigned(conversion, Numbers.toUnsigned(args.number(argument)));
            case 'e', 'E', 'f', 'F', 'g', 'G' -> real(conversion, args.number(argument));
            default -> throw args.error("invalid option '%" + (conversion == 0 ? "" : conversion) + "' to 'format'");
        }
    }

    private void character(char value) {
        if (value != 0) {
            pad("", String.valueOf(value), false);
        } else if (!has('-')) {
            out.add(" ".repeat(Math.max(0, width - 1)));
        }
    }

    private void string(Bytes text) {
        if (precision < 0 && text.length() >= LONG_STRING) {
            out.add(text.array);
        } else {
            int length = Math.min(text.lengthInC(), precision < 0 ? LONG_STRING : precision);
            pad("", new String(text.array, 0, length, ISO_8859_1), false);
        }
    }

    private void unsigned(char conversion, long value) {
        String digits = Long.toUnsignedString(value, conversion == 'u' ? 10 : conversion == 'o' ? 8 : 16);
        boolean hasPrefix = has('#') && value != 0 && (conversion == 'x' || conversion == 'X');
        integer(
                hasPrefix ? "0" + conversion : "",
                conversion == 'X' ? digits.toUpperCase(Locale.ROOT) : digits,
                conversion == 'o' && has('#'));
    }

    private void integer(String prefix, String digits, boolean needsLeadingZero) {
        String shown = precision == 0 && digits.equals("0")
                ? ""
                : "0".repeat(Math.max(0, precision - digits.length())) + digits;
        pad(prefix, needsLeadingZero && !shown.startsWith("0") ? "0" + shown : shown, precision < 0);
    }

    private void real(char conversion, double value) {
        int digits = precision < 0 ? 6 : precision;
        double magnitude = Math.abs(value);
        String text = switch (Double.isFinite(value) ? Character.toLowerCase(conversion) : 'g') {
            case 'e' -> Numbers.scientific(magnitude, digits, has('#'));
            case 'f' -> Numbers.fixed(magnitude, digits, has('#'));
            default -> Numbers.general(magnitude, digits, has('#'));
        };
        String shown = Character.isUpperCase(conversion) ? text.toUpperCase(Locale.ROOT) : text;
        pad(sign(Numbers.hasSign(value)), shown, Double.isFinite(value));
    }

    private String sign(boolean isNegative) {
        return isNegative ? "-" : has('+') ? "+" : has(' ') ? " " : "";
    }

    private boolean has(char flag) {
        return flags.indexOf(flag) >= 0;
    }

    private void quote(byte[] text) {
        out.add('"');
        for (byte next : text) {
            switch (next) {
                case '"', '\\', '\n' -> out.add('\\').add(next);
                case '\r' -> out.add("\\r");
                case 0 -> out.add("\\000");
                default -> out.add(next);
            }
        }
        out.add('"');
    }

    /** @param takesZeros whether the flag 0 applies */
    private void pad(String prefix, String text, boolean takesZeros) {
        int missing = Math.max(0, width - prefix.length() - text.length());
        if (has('-')) {
            out.add(prefix + text + " ".repeat(missing));
        } else if (takesZeros && has('0')) {
            out.add(prefix + "0".repeat(missing) + text);
        } else {
            out.add(" ".repeat(missing) + prefix + text);
        }
    }
}
