package io.balsa.redis.script;

import java.util.HexFormat;
import java.util.function.DoubleBinaryOperator;
import java.util.function.DoubleUnaryOperator;
import java.util.function.IntBinaryOperator;

/** {@code math} and {@code bit}. */
final class MathLibrary {
    private static final double RADIANS_PER_DEGREE = Math.PI / 180;

    static final Table MATH = new Library()
            .function("abs", one(Math::abs))
            .function("acos", one(Math::acos))
            .function("asin", one(Math::asin))
            .function("atan", one(Math::atan))
            .function("atan2", two(Math::atan2))
            .function("ceil", one(Math::ceil))
            .function("cos", one(Math::cos))
            .function("cosh", one(Math::cosh))
            .function("deg", one(radians -> radians / RADIANS_PER_DEGREE))
            .function("exp", one(Math::exp))
            .function("floor", one(Math::floor))
            .function("fmod", two((a, b) -> a % b))
            .function("frexp", MathLibrary::mantissaAndExponent)
            .value("huge", Double.POSITIVE_INFINITY)
            .function("ldexp", args -> Math.scalb(args.number(1), args.intValue(2)))
            .function("log", one(Math::log))
            .function("log10", one(Math::log10))
            .function("max", args -> fold(args, (greatest, next) -> next > greatest ? next : greatest))
            .function("min", args -> fold(args, (least, next) -> next < least ? next : least))
            .function("mod", two((a, b) -> a % b))
            .function("modf", MathLibrary::parts)
            .value("pi", Math.PI)
            .function("pow", two(Numbers::power))
            .function("rad", one(degrees -> degrees * RADIANS_PER_DEGREE))
            .function("random", MathLibrary::random)
            .function("randomseed", MathLibrary::seed)
            .function("sin", one(Math::sin))
            .function("sinh", one(Math::sinh))
            .function("sqrt", one(Math::sqrt))
            .function("tan", one(Math::tan))
            .function("tanh", one(Math::tanh))
            .build();

    /** On 32 bits, with signed results, as LuaJIT has them. */
    static final Table BIT = new Library()
            .function("tobit", args -> (double) bits(args, 1))
            .function("bnot", args -> (double) ~bits(args, 1))
            .function("band", args -> combine(args, (a, b) -> a & b))
            .function("bor", args -> combine(args, (a, b) -> a | b))
            .function("bxor", args -> combine(args, (a, b) -> a ^ b))
            .function("lshift", args -> (double) (bits(args, 1) << bits(args, 2)))
            .function("rshift", args -> (double) (bits(args, 1) >>> bits(args, 2)))
            .function("arshift", args -> (double) (bits(args, 1) >> bits(args, 2)))
            .function("rol", args -> (double) Integer.rotateLeft(bits(args, 1), bits(args, 2)))
            .function("ror", args -> (double) Integer.rotateRight(bits(args, 1), bits(args, 2)))
            .function("bswap", args -> (double) Integer.reverseBytes(bits(args, 1)))
            .function("tohex", MathLibrary::hexadecimal)
            .build();

    private MathLibrary() {}

    private static Native.Body one(DoubleUnaryOperator operator) {
        return args -> operator.applyAsDouble(args.number(1));
    }

    private static Native.Body two(DoubleBinaryOperator operator) {
        return args -> operator.applyAsDouble(args.number(1), args.number(2));
    }

    private static Object fold(Args args, DoubleBinaryOperator operator) {
        double result = args.number(1);
        for (int i = 2; i <= args.count(); i++) {
            args.budget.touch(args.get(i));
            result = operator.applyAsDouble(result, args.number(i));
        }
        return result;
    }

    private static Object parts(Args args) {
        double value = args.number(1);
        double whole = value < 0 ? Math.ceil(value) : Math.floor(value);
        return Values.all(whole, Math.copySign(Double.isInfinite(value) ? 0 : value - whole, value));
    }

    private static Object mantissaAndExponent(Args args) {
        double value = args.number(1);
        if (value == 0 || !Double.isFinite(value)) {
            return Values.all(value, 0.0);
        }
        int scale = Math.abs(value) < Double.MIN_NORMAL ? Double.PRECISION : 0;
        int exponent = Math.getExponent(Math.scalb(value, scale)) + 1 - scale;
        return Values.all(Math.scalb(value, -exponent), (double) exponent);
    }

    /** POSIX's {@code srand48}: after a seed, a script draws the same numbers as in Redis. */
    private static Object seed(Args args) {
        args.lua.randomState = (long) args.intValue(1) << 16 | 0x330e;
        return Values.NONE;
    }

    private static Object random(Args args) {
        args.lua.randomState = (args.lua.randomState * 0x5deece66dL + 0xb) & (1L << 48) - 1;
        double fraction = (double) ((args.lua.randomState >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
        if (args.count() == 0) {
            return fraction;
        }
        if (args.count() > 2) {
            throw args.error("wrong number of arguments");
        }
        long least = args.count() == 1 ? 1 : args.longValue(1);
        long greatest = args.longValue(args.count());
        if (least > greatest) {
            throw args.bad(args.count(), "interval is empty");
        }
        return Math.floor(fraction * (1.0 + greatest - least)) + least;
    }

    /** Adding 2^52 + 2^51 rounds the number, and leaves its two's complement in the low bits. */
    private static int bits(Args args, int i) {
        return (int) Double.doubleToRawLongBits(args.number(i) + 0x1.8p52);
    }

    private static Object combine(Args args, IntBinaryOperator operator) {
        int result = bits(args, 1);
        for (int i = args.count(); i > 1; i--) {
            args.budget.touch(args.get(i));
            result = operator.applyAsInt(result, bits(args, i));
        }
        return (double) result;
    }

    private static Object hexadecimal(Args args) {
        int value = bits(args, 1);
        long digits = args.count() < 2 ? 8 : bits(args, 2);
        HexFormat format = digits < 0 ? HexFormat.of().withUpperCase() : HexFormat.of();
        return args.lua.string(format.toHexDigits(value, (int) Math.min(8, Math.abs(digits))));
    }
}
