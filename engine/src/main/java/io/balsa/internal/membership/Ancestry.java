package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.config.Address;
import io.balsa.internal.membership.Timeline.Fork;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a node stores of the recoveries that led to its log. It is a note of its own, because an earlier release would drop these lines when it
 * rewrites {@link History#NOTE}.
 *
 * @param forks  as in a {@link Timeline}
 * @param lost   the members that the recoveries gave up, at each address that they may have
 * @param timeMs of the last recovery, since the epoch
 */
public record Ancestry(List<Fork> forks, List<Member> lost, long timeMs) {
    /** Name of the note beside the log. */
    public static final String NOTE = "recoveries";

    public static final Ancestry NONE = new Ancestry(List.of(), List.of(), 0);

    private static final String FORKS = "forks";
    private static final String LOST = "lost";
    private static final String TIME = "time-ms";

    public Ancestry {
        forks = List.copyOf(forks);
        lost = List.copyOf(lost);
    }

    /** {@link #NONE} where there is no note. */
    public static Ancestry of(byte @Nullable [] note) {
        return note == null || note.length == 0 ? NONE : of(Notes.read(NOTE, note));
    }

    /** @throws IllegalArgumentException if {@link #lines} has not made these */
    static Ancestry of(Map<String, String> lines) {
        return new Ancestry(
                Fork.decodeAll(lines.getOrDefault(FORKS, "")),
                Arrays.stream(lines.getOrDefault(LOST, "").split(" "))
                        .filter(word -> !word.isEmpty())
                        .map(Ancestry::memberOf)
                        .toList(),
                Long.parseLong(lines.getOrDefault(TIME, "0")));
    }

    static Member memberOf(String word) {
        int end = word.indexOf('=');
        String address = word.substring(end + 1);
        Address.parse(address);
        return new Member(Integer.parseInt(word.substring(0, Math.max(0, end))), address, Member.DEFAULT_PRIORITY);
    }

    static String wordOf(Member member) {
        return member.id() + "=" + member.address();
    }

    Map<String, String> lines() {
        Map<String, String> lines = new TreeMap<>();
        lines.put(FORKS, Fork.encode(forks));
        lines.put(LOST, lost.stream().map(Ancestry::wordOf).collect(Collectors.joining(" ")));
        lines.put(TIME, Long.toString(timeMs));
        return lines;
    }

    byte[] note() {
        return Notes.write(lines());
    }

    /** Without the recoveries that a node in that term has not entered, because they were interrupted. */
    Ancestry upTo(long term) {
        List<Fork> entered =
                forks.stream().takeWhile(fork -> fork.firstTerm() <= term).toList();
        return entered.size() == forks.size() ? this : new Ancestry(entered, List.of(), 0);
    }

    /**
     * After one more recovery. An earlier one that this log has not followed stays, because its other survivors may have served, and must stop
     * now. But an unconfirmed attempt goes, or it would keep the confirmed one from stopping the original.
     *
     * @param log of this survivor, whose other members are given up
     */
    Ancestry with(Fork fork, Survivors survivors, SurvivingLog log, long nowMs) {
        Stream<Fork> kept = forks.stream()
                .filter(one -> one.replacesParent()
                        || one.firstTerm() <= log.survivor().last().term());
        Stream<Member> earlier = replacesParent() && fork.replacesParent() ? lost.stream() : Stream.empty();
        return new Ancestry(
                Stream.concat(kept, Stream.of(fork)).toList(),
                Stream.concat(log.knownAddresses().stream(), earlier)
                        .filter(member -> !survivors.includes(member))
                        .map(member -> new Member(member.id(), member.address(), Member.DEFAULT_PRIORITY))
                        .distinct()
                        .toList(),
                nowMs);
    }

    /** Without the former addresses of that member. */
    Ancestry without(int id) {
        return new Ancestry(forks, lost.stream().filter(one -> one.id() != id).toList(), timeMs);
    }

    /** Of a restore that becomes a drill: it replaces nothing, and keeps away from these members. */
    Ancestry avoiding(List<Member> original) {
        return new Ancestry(
                forks.stream()
                        .map(one -> new Fork(one.name(), one.lastIndex(), one.lastTerm(), one.firstTerm(), false))
                        .toList(),
                original,
                timeMs);
    }

    /** Of the last recovery; 0 for none. */
    public long name() {
        return forks.isEmpty() ? 0 : forks.getLast().name();
    }

    /** Of the last recovery; 0 for none. */
    public long firstTerm() {
        return forks.isEmpty() ? 0 : forks.getLast().firstTerm();
    }

    /** As {@link #firstTerm}, but 0 after a restore, whose log names only the new members. */
    public long recoveryTerm() {
        return name() == Fork.RESTORE ? 0 : firstTerm();
    }

    /** Whether the last recovery is to stop the members that it gave up. */
    public boolean replacesParent() {
        return !forks.isEmpty() && forks.getLast().replacesParent();
    }

    /** Whether that member may belong to a cluster that still serves, and so must not be contacted (Rule 85). */
    public boolean avoids(Member member) {
        return !replacesParent() && hasLost(member);
    }

    /** Whether a recovery has given up the member with that id and address. */
    public boolean hasLost(Member member) {
        return lost.stream()
                .anyMatch(one -> one.id() == member.id() && one.address().equals(member.address()));
    }
}
