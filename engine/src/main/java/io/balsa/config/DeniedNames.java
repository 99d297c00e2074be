package io.balsa.config;

import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Interprets the entries of {@code balsa.security.denied}. A misspelled entry must not leave a stolen certificate valid. */
final class DeniedNames {
    static final String NO_NAME = "is not a name; write member-ID, or the name of a client";

    /** Before the exact name of a client, which can be any text. */
    private static final String CLIENT = "client:";

    /** Other spellings of a name, each with its replacement. They apply in this order. */
    private static final List<Rule> SPELLINGS = List.of(
            new Rule("[" + Typing.OTHER_QUOTES + "](.*)[" + Typing.OTHER_QUOTES + "]", "$1"),
            new Rule("(?:.*/)?(.+)\\.(?:pem|crt|cer|key|p12|pfx)", "$1"),
            new Rule("(.+)[:/](?:read|write|operate)", "$1"),
            new Rule("member[-_/ ]?0*(\\d+)", "member-$1"));

    /** Names without one plain meaning. The first that matches gives the advice. */
    private static final List<Rule> UNCLEAR = List.of(
            new Rule("(?:node|host)?[-_/ ]?0*(\\d+)", "write \"member-$1\" for a member"),
            new Rule("([^\\s,;]+)[\\s,;]+(\\S.*)", "separate names with a comma, as in [\"$1\", \"$2\"]"),
            new Rule(".*[*?].*", "list each name, because there are no wildcards"),
            new Rule(".*[^\\p{L}\\p{N}_.@-].*", "write only the NAME of balsa://CLUSTER/client/NAME/ROLE"));

    private record Rule(Pattern pattern, String replacement) {
        Rule(String pattern, String replacement) {
            this(Pattern.compile("\\A" + pattern + "\\z", Pattern.DOTALL | Pattern.CASE_INSENSITIVE), replacement);
        }

        Optional<String> apply(String text) {
            Matcher parts = pattern.matcher(text);
            return parts.matches() ? Optional.of(parts.replaceFirst(replacement)) : Optional.empty();
        }
    }

    private DeniedNames() {}

    static boolean isNoName(String name) {
        return name.isEmpty() || name.startsWith("balsa://");
    }

    static boolean denies(String entry, String name) {
        return entry.startsWith(CLIENT)
                ? entry.equals(CLIENT + name)
                : entry.equalsIgnoreCase(name) || nameIn(entry).equalsIgnoreCase(name);
    }

    /** Why the entry cannot be interpreted, and what to write. */
    static Optional<String> problem(String entry) {
        if (SavedText.isUndecoded(entry)) {
            return Optional.of(SavedText.WRONG_ENCODING);
        }
        if (isNoName(entry) || entry.equals(CLIENT)) {
            return Optional.of(NO_NAME);
        }
        if (entry.startsWith(CLIENT)) {
            return Optional.empty();
        }
        String name = nameIn(entry);
        return UNCLEAR.stream()
                .flatMap(rule -> rule.apply(name).stream())
                .findFirst()
                .map(advice -> "is ambiguous; " + Typing.visible(advice) + ". For a client of exactly that name, write "
                        + Typing.quoted(CLIENT + entry));
    }

    private static String nameIn(String entry) {
        String name = entry;
        for (Rule spelling : SPELLINGS) {
            name = spelling.apply(name).orElse(name);
        }
        return name;
    }
}
