package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Decimal;
import java.util.ArrayList;
import java.util.List;

/**
 * One command as COMMAND shows it, and what carries it out.
 *
 * @param name     in lower case
 * @param arity    number of words with the name; at least so many when negative
 * @param flags    as Redis calls them
 * @param keys     where its keys are
 * @param doc      what COMMAND DOCS says
 * @param action   runs on the connection's reader
 */
record CommandSpec(String name, int arity, List<String> flags, Keys keys, Doc doc, Action action) {
    /** The flag of a command that has places for keys, and needs none. */
    static final String MAY_LACK_KEYS = "no_mandatory_keys";

    /** Carries a command out. */
    @FunctionalInterface
    interface Action {
        void carryOut(Call call);
    }

    /**
     * Positions of keys among the words: the first, the last (negative counts from the end), and the step. All 0 for none.
     *
     * @param counter position of a word that says how many keys follow it, which are keys as well; 0 for none
     */
    record Keys(int first, int last, int step, int counter) {
        static final Keys NONE = new Keys(0, 0, 0, 0);
        static final Keys ONE = new Keys(1, 1, 1, 0);
        static final Keys TWO = new Keys(1, 2, 1, 0);
        static final Keys ALL = new Keys(1, -1, 1, 0);
        static final Keys PAIRS = new Keys(1, -1, 2, 0);
        static final Keys COUNTED = new Keys(0, 0, 0, 1);
        static final Keys ONE_AND_COUNTED = new Keys(1, 1, 1, 2);
        static final Keys OF_A_SCRIPT = new Keys(0, 0, 0, 2);

        /** The keys that these words have; none when their number is wrong. */
        List<byte[]> of(Arguments words) {
            int counted = counted(words);
            if (counter > 0 && counted == 0) {
                return List.of();
            }
            List<byte[]> keys = new ArrayList<>();
            int end = last < 0 ? words.count() + last : last;
            for (int i = first; i > 0 && i <= end; i += step) {
                keys.add(words.copy(i));
            }
            for (int i = 1; i <= counted; i++) {
                keys.add(words.copy(counter + i));
            }
            return keys;
        }

        /** Position of the first key that these words have; 0 for none. */
        int firstOf(Arguments words) {
            return first > 0 || counted(words) == 0 ? first : counter + 1;
        }

        private int counted(Arguments words) {
            Long count = counter == 0
                    ? null
                    : Decimal.parseOrNull(words.bytes(), words.offset(counter), words.length(counter));
            return count == null || count < 0 || count > words.count() - counter - 1 ? 0 : count.intValue();
        }
    }

    /**
     * What people read.
     *
     * @param group   as Redis groups its commands
     * @param since   the version of Redis that brought it
     * @param summary one sentence
     */
    record Doc(String group, String since, String summary) {}

    /** A command with one key. @param flags between blanks */
    static CommandSpec ofOneKey(String name, int arity, String flags, Doc doc, Action action) {
        return new CommandSpec(name, arity, List.of(flags.split(" ")), Keys.ONE, doc, action);
    }

    CommandSpec with(Keys otherKeys) {
        return new CommandSpec(name, arity, flags, otherKeys, doc, action);
    }

    boolean takes(int words) {
        return arity < 0 ? words >= -arity : words == arity;
    }
}
