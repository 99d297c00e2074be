package io.balsa.visualizer.recording;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.MembershipCodec;
import io.balsa.simulator.Registers;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.List;
import java.util.stream.Collectors;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** An entry in a few words. */
final class EntryWords {
    private static final int MOST_LETTERS = 12;

    private EntryWords() {}

    /** Of whatever state machine: the longest text in it. */
    static String of(EntryFrame entry) {
        return isCommand(entry) ? longestText(entry.buffer(), entry.offset(), entry.length()) : ofProtocol(entry);
    }

    /** Of {@link Registers}. */
    static String ofRegisters(EntryFrame entry) {
        return isCommand(entry) ? Registers.inWords(entry.buffer(), entry.offset(), entry.length()) : ofProtocol(entry);
    }

    /** Whether a state machine gets it, within a session or not. */
    static boolean isCommand(EntryFrame entry) {
        return entry.isCommand() || entry.isOnce();
    }

    /** Who the members are from that entry on; null when it says nothing of them. */
    static @Nullable Membership membersOf(EntryFrame entry) {
        return SentFrame.isConfiguration(entry) ? MembershipCodec.decode(entry.buffer(), entry.offset()) : null;
    }

    private static String ofProtocol(EntryFrame entry) {
        Membership members = membersOf(entry);
        if (members != null) {
            return ofMembers(members);
        }
        return SentFrame.changesSessions(entry) ? "session" : "no-op";
    }

    /** {@code members 1 2 3}; for a joint configuration {@code joint 1 2 4, before 1 2 3}. */
    private static String ofMembers(Membership members) {
        return members.isJoint()
                ? "joint" + ids(members.voters()) + ", before" + ids(members.outgoing())
                : "members" + ids(members.voters());
    }

    private static String ids(List<Member> members) {
        return members.stream().map(member -> " " + member.id()).collect(Collectors.joining());
    }

    private static String longestText(DirectBuffer bytes, int offset, int length) {
        StringBuilder longest = new StringBuilder();
        StringBuilder run = new StringBuilder();
        for (int at = offset; at < offset + length; at++) {
            char letter = (char) bytes.getByte(at);
            if (letter <= ' ' || letter > '~') {
                run.setLength(0);
            } else if (run.length() < MOST_LETTERS) {
                run.append(letter);
            }
            if (run.length() > longest.length()) {
                longest.setLength(0);
                longest.append(run);
            }
        }
        return longest.length() < 2 ? length + " bytes" : longest.toString();
    }
}
