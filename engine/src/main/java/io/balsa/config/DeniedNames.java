package io.balsa.config;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes entries of {@code balsa.security.denied} that probably deny no certificate. A client's name can be any text, so they still count. */
final class DeniedNames {
    static final String NO_NAME = "is not a name; write member-ID, or the name of a client";

    /** The first that matches gives the advice, in which {@code $1} is the pattern's group. */
    private static final List<Slip> SLIPS = List.of(
            new Slip("(?i)(?!(?-i:member)-[1-9])(?:member|node|host)?[-_/ ]?0*(\\d+)", "a member is \"member-$1\""),
            new Slip("(?i)(.+)[:/](?:read|write|operate)", "write \"$1\" without the role"),
            new Slip("[" + Typing.OTHER_QUOTES + "](.*).", "write \"$1\" in straight double quotes"),
            new Slip("(?i)(?:.*/)?(.+)\\.(?:pem|crt|cer|key|p12|pfx)", "write \"$1\", not the name of its file"),
            new Slip("([^\\s,;]+)[\\s,;]+(\\S.*)", "separate names with a comma, as in [\"$1\", \"$2\"]"),
            new Slip(".*[*?].*", "the list has no wildcards"),
            new Slip(".*[^\\p{L}\\p{N}_.@-].*", "write only the NAME of balsa://CLUSTER/client/NAME/ROLE"));

    private record Slip(Pattern pattern, String advice) {
        Slip(String pattern, String advice) {
            this(Pattern.compile(pattern, Pattern.DOTALL), advice);
        }
    }

    private DeniedNames() {}

    static boolean isNoName(String name) {
        return name.isEmpty() || name.startsWith("balsa://");
    }

    /** What is probably wrong with the name, and what to write. */
    static Optional<String> doubt(String name) {
        if (isNoName(name)) {
            return Optional.of(NO_NAME + ". The process will not start again with it");
        }
        return advice(name).map(advice -> "denies only a client of exactly that name; " + Typing.visible(advice));
    }

    private static Optional<String> advice(String name) {
        for (Slip slip : SLIPS) {
            Matcher parts = slip.pattern().matcher(name);
            if (parts.matches()) {
                StringBuilder advice = new StringBuilder();
                parts.appendReplacement(advice, slip.advice());
                return Optional.of(advice.toString());
            }
        }
        String lower = name.toLowerCase(Locale.ROOT);
        return lower.equals(name)
                ? Optional.empty()
                : Optional.of("names are case-sensitive, so it does not deny \"" + lower + "\"");
    }
}
