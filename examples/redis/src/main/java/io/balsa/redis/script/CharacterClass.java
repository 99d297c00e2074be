package io.balsa.redis.script;

/** What stands for one character in a pattern of Lua: itself, a dot, a class such as {@code %d}, or a set in brackets. */
final class CharacterClass {
    private CharacterClass() {}

    /** Where the one that begins at {@code from} ends. */
    static int end(byte[] pattern, int from, Args call) {
        if (pattern[from] == '%') {
            if (from + 1 == pattern.length) {
                throw call.error("malformed pattern (ends with '%')");
            }
            return from + 2;
        }
        return pattern[from] == '[' ? endOfSet(pattern, from, call) : from + 1;
    }

    private static int endOfSet(byte[] pattern, int from, Args call) {
        int at = from + 1;
        if (at < pattern.length && pattern[at] == '^') {
            at++;
        }
        do {
            if (at >= pattern.length) {
                throw call.error("malformed pattern (missing ']')");
            }
            at += pattern[at] == '%' ? 2 : 1;
        } while (at >= pattern.length || pattern[at] != ']');
        return at + 1;
    }

    static boolean matches(byte[] pattern, int from, int end, int character) {
        return switch (pattern[from]) {
            case '.' -> true;
            case '%' -> isOf(character, pattern[from + 1]);
            case '[' -> isInSet(pattern, from, end - 1, character);
            default -> (pattern[from] & 0xff) == character;
        };
    }

    /** @param last where the closing bracket is */
    static boolean isInSet(byte[] pattern, int from, int last, int character) {
        boolean isNegated = pattern[from + 1] == '^';
        boolean isFound = false;
        for (int at = from + (isNegated ? 2 : 1); at < last; at++) {
            if (pattern[at] == '%') {
                isFound |= isOf(character, pattern[++at]);
            } else if (at + 2 < last && pattern[at + 1] == '-') {
                isFound |= (pattern[at] & 0xff) <= character && character <= (pattern[at + 2] & 0xff);
                at += 2;
            } else {
                isFound |= (pattern[at] & 0xff) == character;
            }
        }
        return isFound != isNegated;
    }

    private static boolean isOf(int character, byte name) {
        boolean isUpper = name >= 'A' && name <= 'Z';
        return switch (name | 0x20) {
            case 'a', 'c', 'd', 'l', 'p', 's', 'u', 'w', 'x', 'z' ->
                isOfLower(character, (char) (name | 0x20)) != isUpper;
            default -> (name & 0xff) == character;
        };
    }

    /** As the C locale has them. */
    private static boolean isOfLower(int character, char name) {
        boolean isLower = character >= 'a' && character <= 'z';
        boolean isUpper = character >= 'A' && character <= 'Z';
        boolean isDigit = character >= '0' && character <= '9';
        boolean isVisible = character > ' ' && character < 0x7f;
        return switch (name) {
            case 'a' -> isLower || isUpper;
            case 'c' -> character < ' ' || character == 0x7f;
            case 'd' -> isDigit;
            case 'l' -> isLower;
            case 'p' -> isVisible && !isLower && !isUpper && !isDigit;
            case 's' -> character == ' ' || character >= '\t' && character <= '\r';
            case 'u' -> isUpper;
            case 'w' -> isLower || isUpper || isDigit;
            case 'z' -> character == 0;
            default -> isDigit || (character | 0x20) >= 'a' && (character | 0x20) <= 'f';
        };
    }
}
