package io.balsa.redis.script;

import java.util.Arrays;

/** Searches for a pattern as Lua describes it. */
final class Matcher {
    private static final int DEEPEST = 1000;
    private static final int MOST_CAPTURES = 32;
    private static final int OPEN = -1;
    private static final int POSITION = -2;

    private final Args call;
    private final Budget budget;
    private final byte[] text;
    private final byte[] pattern;
    private final boolean isAnchored;
    private final int[] starts = new int[MOST_CAPTURES];
    private final int[] lengths = new int[MOST_CAPTURES];
    private int captures;
    private int depth;

    /** @param mayAnchor whether a leading ^ is an anchor, as it is everywhere but in {@code gmatch} */
    Matcher(Args call, byte[] text, Bytes pattern, boolean mayAnchor) {
        this.call = call;
        this.budget = call.budget;
        this.text = text;
        // In Lua 5.1 a zero byte ends the pattern.
        int length = pattern.lengthInC();
        this.pattern = length == pattern.length() ? pattern.array : Arrays.copyOf(pattern.array, length);
        this.isAnchored = mayAnchor && length > 0 && pattern.array[0] == '^';
        budget.scan(length);
    }

    boolean isAnchored() {
        return isAnchored;
    }

    boolean hasCaptures() {
        return captures > 0;
    }

    /** Where the match that begins at {@code from} ends; -1 for none. */
    int matchAt(int from) {
        captures = 0;
        depth = 0;
        budget.step();
        return match(from, isAnchored() ? 1 : 0);
    }

    /** The captures, or the whole match when there are none. */
    Object[] captures(int from, int to) {
        Object[] values = new Object[Math.max(1, captures)];
        int kept = call.keptCount();
        for (int i = 0; i < values.length; i++) {
            values[i] = call.keep(capture(i, from, to));
        }
        call.dropKept(kept);
        return values;
    }

    Object capture(int i, int from, int to) {
        if (i >= captures) {
            if (i != 0) {
                throw call.error("invalid capture index");
            }
            return part(from, to - from);
        }
        if (lengths[i] == OPEN) {
            throw call.error("unfinished capture");
        }
        return lengths[i] == POSITION ? (Object) (starts[i] + 1.0) : part(starts[i], lengths[i]);
    }

    private Bytes part(int from, int length) {
        return call.lua.string(text, from, length);
    }

    private int match(int from, int rule) {
        if (++depth > DEEPEST) {
            throw call.error("pattern too complex");
        }
        int end = matchOn(from, rule);
        depth--;
        return end;
    }

    private int matchOn(int from, int firstRule) {
        int at = from;
        int rule = firstRule;
        while (rule < pattern.length) {
            budget.step();
            if (pattern[rule] == '(') {
                boolean isPosition = byteAt(rule + 1) == ')';
                return open(at, rule + (isPosition ? 2 : 1), isPosition ? POSITION : OPEN);
            } else if (pattern[rule] == ')') {
                return close(at, rule + 1);
            } else if (pattern[rule] == '$' && rule + 1 == pattern.length) {
                return at == text.length ? at : -1;
            } else if (pattern[rule] == '%' && "bf0123456789".indexOf(byteAt(rule + 1)) >= 0) {
                int next = special(at, rule + 1);
                if (next < 0) {
                    return -1;
                }
                rule = pattern[rule + 1] == 'b' ? rule + 4 : pattern[rule + 1] == 'f' ? endOfClass(rule + 2) : rule + 2;
                at = next;
            } else {
                int end = endOfClass(rule);
                int repeat = byteAt(end);
                if (repeat == '*' || repeat == '+' || repeat == '-' || repeat == '?') {
                    return repeated(at, rule, end);
                }
                if (!isOne(at, rule, end)) {
                    return -1;
                }
                at++;
                rule = end;
            }
        }
        return at;
    }

    private int repeated(int from, int rule, int end) {
        int most = pattern[end] == '?' ? 1 : Integer.MAX_VALUE;
        int least = pattern[end] == '+' ? 1 : 0;
        int count = 0;
        if (pattern[end] == '-') {
            int found = match(from, end + 1);
            while (found < 0 && isOne(from + count, rule, end)) {
                found = match(from + ++count, end + 1);
            }
            return found;
        }
        while (count < most && isOne(from + count, rule, end)) {
            count++;
        }
        int found = -1;
        while (found < 0 && count >= least) {
            found = match(from + count--, end + 1);
        }
        return found;
    }

    private int open(int at, int rule, int kind) {
        if (captures == MOST_CAPTURES) {
            throw call.error("too many captures");
        }
        starts[captures] = at;
        lengths[captures++] = kind;
        int end = match(at, rule);
        if (end < 0) {
            captures--;
        }
        return end;
    }

    private int close(int at, int rule) {
        int last = captures - 1;
        while (last >= 0 && lengths[last] != OPEN) {
            last--;
        }
        if (last < 0) {
            throw call.error("invalid pattern capture");
        }
        lengths[last] = at - starts[last];
        int end = match(at, rule);
        if (end < 0) {
            lengths[last] = OPEN;
        }
        return end;
    }

    /** Balanced text, a frontier, or what a capture has. @return where it ends, or -1 */
    private int special(int at, int rule) {
        return switch (pattern[rule]) {
            case 'b' -> balanced(at, rule + 1);
            case 'f' -> frontier(at, rule + 1);
            default -> repetition(at, pattern[rule] - '1');
        };
    }

    private int balanced(int from, int rule) {
        if (rule + 1 >= pattern.length) {
            throw call.error("unbalanced pattern");
        }
        if (from >= text.length || text[from] != pattern[rule]) {
            return -1;
        }
        int open = 1;
        for (int at = from + 1; at < text.length; at++) {
            budget.step();
            if (text[at] == pattern[rule + 1]) {
                if (--open == 0) {
                    return at + 1;
                }
            } else if (text[at] == pattern[rule]) {
                open++;
            }
        }
        return -1;
    }

    private int frontier(int at, int rule) {
        if (byteAt(rule) != '[') {
            throw call.error("missing '[' after '%f' in pattern");
        }
        int end = endOfClass(rule);
        int before = at == 0 ? 0 : text[at - 1] & 0xff;
        int here = at < text.length ? text[at] & 0xff : 0;
        return !CharacterClass.isInSet(pattern, rule, end - 1, before)
                        && CharacterClass.isInSet(pattern, rule, end - 1, here)
                ? at
                : -1;
    }

    private int repetition(int at, int capture) {
        if (capture < 0 || capture >= captures || lengths[capture] == OPEN) {
            throw call.error("invalid capture index");
        }
        int length = lengths[capture];
        budget.scan(Math.max(0, length));
        int start = starts[capture];
        boolean isSame = length >= 0
                && text.length - at >= length
                && Arrays.equals(text, start, start + length, text, at, at + length);
        return isSame ? at + length : -1;
    }

    private boolean isOne(int at, int rule, int end) {
        budget.scan(end - rule);
        return at < text.length && CharacterClass.matches(pattern, rule, end, text[at] & 0xff);
    }

    private int endOfClass(int rule) {
        int end = CharacterClass.end(pattern, rule, call);
        budget.scan(end - rule);
        return end;
    }

    private int byteAt(int rule) {
        return rule < pattern.length ? pattern[rule] : -1;
    }
}
