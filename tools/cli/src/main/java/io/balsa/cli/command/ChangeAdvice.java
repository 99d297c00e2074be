package io.balsa.cli.command;

import static io.balsa.cli.survey.HostsStatus.count;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.util.List;

/** What an operator should know after a change of the members. Each text is empty, or ends with a line break. */
final class ChangeAdvice {
    private ChangeAdvice() {}

    /** How many failures the voters tolerate, if they have become fewer. */
    static String tolerance(Membership before, Membership after, boolean areHosts) {
        int voters = after.voters().size();
        if (voters >= before.voters().size()) {
            return "";
        }
        int failures = (voters - 1) / 2;
        String left =
                (areHosts ? "the catalogue" : "the cluster") + " has " + count(voters, "voter") + ", and tolerates ";
        return failures == 0
                ? "balsa: warning: " + left + "no failure; 3 voters would tolerate one\n"
                : left + count(failures, "failure") + "\n";
    }

    /** The lines that deny the certificates of the removed members. */
    static String denial(Membership before, Membership after) {
        List<String> lines = before.all().stream()
                .map(Member::id)
                .filter(id -> after.find(id) == null)
                .map(id -> "  balsa.security.denied += member-" + id + "\n")
                .toList();
        return lines.isEmpty()
                ? ""
                : "A removed member's certificate can still stop the cluster. Add this to the file of every member and"
                        + " client:\n" + String.join("", lines);
    }
}
