package io.balsa.simulator.script;

import io.balsa.config.Spelling;
import io.balsa.simulator.InFlight;
import io.balsa.simulator.MessageType;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * Which messages: {@code 1>2}, {@code *>2 APPEND} or {@code 1>* VOTE_REQUEST VOTE_REPLY}; of no type given, all. Or one, by its
 * number: {@code 34}.
 */
record Which(long id, int from, int to, Set<MessageType> types) implements Predicate<InFlight> {
    private static final int ANY = 0;
    private static final Pattern NUMBER = Pattern.compile("\\d{1,18}");

    /** @param nodes how many there are */
    static Which of(List<String> words, int nodes) {
        if (words.isEmpty()) {
            return ofLink(ANY, ANY, EnumSet.noneOf(MessageType.class));
        }
        if (words.size() == 1 && NUMBER.matcher(words.getFirst()).matches()) {
            return new Which(Long.parseLong(words.getFirst()), ANY, ANY, EnumSet.allOf(MessageType.class));
        }
        String[] ends = words.getFirst().split(">", -1);
        if (ends.length != 2) {
            throw new IllegalArgumentException("'" + words.getFirst() + "' is no link; write 1>2, 1>* or *>*");
        }
        Set<MessageType> types = EnumSet.noneOf(MessageType.class);
        words.stream().skip(1).map(Which::type).forEach(types::add);
        return ofLink(end(ends[0], nodes), end(ends[1], nodes), types);
    }

    private static Which ofLink(int from, int to, Set<MessageType> types) {
        return new Which(ANY, from, to, types.isEmpty() ? EnumSet.allOf(MessageType.class) : types);
    }

    private static int end(String word, int nodes) {
        return word.equals("*") ? ANY : Words.nodeOf(word, nodes);
    }

    private static MessageType type(String word) {
        List<String> known = new ArrayList<>();
        for (MessageType type : MessageType.values()) {
            if (type.name().equals(word)) {
                return type;
            }
            known.add(type.name());
        }
        throw new IllegalArgumentException(
                "there is no type of message '" + word + "'; " + Spelling.advice(word, known));
    }

    @Override
    public boolean test(InFlight message) {
        boolean isMeant = id == ANY || id == message.id();
        return isMeant && isOf(message.from(), message.to()) && types.contains(message.type());
    }

    /** Whether the direction from one node to another is meant. */
    boolean isOf(int sender, int receiver) {
        return (from == ANY || from == sender) && (to == ANY || to == receiver);
    }

    /** A message as a scenario shows it: without its number, which says nothing to a reader. */
    static String show(InFlight message) {
        return message.toString().replaceFirst("message \\d+ ", "");
    }
}
