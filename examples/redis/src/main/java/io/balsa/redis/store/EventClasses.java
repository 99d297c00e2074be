package io.balsa.redis.store;

/**
 * Which events of keys are told, as Redis's setting {@code notify-keyspace-events} has it: a letter for each class, and for whether channels
 * are named after keys (K) or events (E). Each letter is a bit, by its place.
 */
public final class EventClasses {
    private static final String LETTERS = "g$lshzxetdKEA";
    private static final int ALL = LETTERS.indexOf('A');

    static final int GENERIC = 1;
    static final int STRING = 1 << LETTERS.indexOf('$');
    static final int EXPIRED = 1 << LETTERS.indexOf('x');
    static final int BY_KEY = 1 << LETTERS.indexOf('K');
    static final int BY_EVENT = 1 << LETTERS.indexOf('E');

    private EventClasses() {}

    static int of(ValueType type) {
        return switch (type) {
            case STRING -> STRING;
            case HASH -> 1 << LETTERS.indexOf('h');
            case LIST -> 1 << LETTERS.indexOf('l');
            case SET -> 1 << LETTERS.indexOf('s');
            case SORTED_SET -> 1 << LETTERS.indexOf('z');
        };
    }

    /** The classes of these letters; -1 when one is none. */
    public static int parse(String letters) {
        int classes = 0;
        for (int i = 0; i < letters.length(); i++) {
            int bit = LETTERS.indexOf(letters.charAt(i));
            if (bit < 0) {
                return -1;
            }
            classes |= bit == ALL ? 1 << ALL | BY_KEY - 1 : 1 << bit;
        }
        return classes;
    }

    /** Their letters, in Redis's order. */
    public static String text(int classes) {
        StringBuilder text = new StringBuilder();
        boolean all = (classes & 1 << ALL) != 0;
        if (all) {
            text.append('A');
        }
        for (int bit = all ? LETTERS.indexOf('K') : 0; bit < ALL; bit++) {
            if ((classes & 1 << bit) != 0) {
                text.append(LETTERS.charAt(bit));
            }
        }
        return text.toString();
    }
}
