package io.balsa.cli.command;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.membership.Quorum;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The members of a cluster for people and for programs. */
final class MemberText {
    private static final String COLUMNS = "%-4s  %-8s  %-8s  %s%n";

    private MemberText() {}

    /** @param role leader, voter, leaving, demoting or learner */
    private record Line(Member member, String role) {}

    private static List<Line> lines(ClusterOutcome.Done now) {
        Membership members = now.membership();
        List<Line> lines = new ArrayList<>();
        members.voters()
                .forEach(member -> lines.add(new Line(member, member.id() == now.leaderId() ? "leader" : "voter")));
        members.outgoing().stream()
                .filter(member -> members.voters().stream().noneMatch(voter -> voter.id() == member.id()))
                .forEach(member ->
                        lines.add(new Line(member, members.learners().contains(member) ? "demoting" : "leaving")));
        Quorum.nonVoters(members).forEach(member -> lines.add(new Line(member, "learner")));
        return lines;
    }

    static String table(ClusterOutcome.Done now) {
        StringBuilder text = new StringBuilder(COLUMNS.formatted("id", "role", "priority", "address"));
        for (Line line : lines(now)) {
            Member member = line.member();
            text.append(COLUMNS.formatted(member.id(), line.role(), member.priority(), member.address()));
        }
        return text.append("configuration ").append(now.index()).append('\n').toString();
    }

    static String json(ClusterOutcome.Done now) {
        List<String> members = lines(now).stream()
                .map(line -> String.format(
                        Locale.ROOT,
                        "{\"id\":%d,\"role\":\"%s\",\"priority\":%d,\"address\":\"%s\"}",
                        line.member().id(),
                        line.role(),
                        line.member().priority(),
                        escaped(line.member().address())))
                .toList();
        return "{\"configuration\":" + now.index() + ",\"leader\":" + now.leaderId() + ",\"members\":["
                + String.join(",", members) + "]}\n";
    }

    private static String escaped(String text) {
        return text.replace("\\", "\\\\").replace("\"", "\\\"");
    }
}
