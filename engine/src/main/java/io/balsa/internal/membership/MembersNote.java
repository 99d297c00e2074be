package io.balsa.internal.membership;

import java.util.LinkedHashMap;
import java.util.Map;

/** The note that tells in which life each member was heard last. Without it a node has forgotten that, and believes everybody anew. */
final class MembersNote {
    static final String NAME = "members";

    private static final String MEMBER = "member ";

    private MembersNote() {}

    static byte[] text(Map<Integer, Incarnation> lives) {
        Map<String, String> lines = new LinkedHashMap<>();
        lives.forEach((member, life) -> lines.put(MEMBER + member, life.number() + " " + life.origin()));
        return Notes.write(lines);
    }

    static Map<Integer, Incarnation> parse(byte[] note) {
        Map<Integer, Incarnation> lives = new LinkedHashMap<>();
        Notes.read(NAME, note).forEach((name, value) -> {
            String[] numbers = value.split(" ");
            lives.put(
                    Integer.valueOf(name.substring(MEMBER.length())),
                    new Incarnation(Long.parseLong(numbers[0]), Integer.parseInt(numbers[1])));
        });
        return lives;
    }
}
