package io.balsa.cli.command;

import static io.balsa.cli.survey.HostsStatus.count;
import static io.balsa.cli.survey.HostsStatus.names;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.ClusterRefusal;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.cli.command.ClusterConnection.Failure;
import io.balsa.internal.host.HostReport;
import java.util.Map;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Drains, replaces, adds and removes hosts. Each step first looks at what is done already, so an interrupted command can be run again. */
final class HostChanges {
    private final ClusterConnection hosts;

    HostChanges(ClusterConnection hosts) {
        this.hosts = hosts;
    }

    void drain(int id) throws Failure {
        ClusterOutcome.Done present = hosts.hosts();
        Member host = require(present.membership(), id);
        hosts.await(hosts.client().drain(id, true));
        Progress progress = new Progress(hosts);
        while (true) {
            HostReport report = hosts.reportOf(host);
            if (report == null && leaderReport().hostsDown().contains(id)) {
                hosts.print("host " + id + " is down; it is drained, and will lead no group when it returns");
                return;
            } else if (report == null || !report.catalogue().drained().contains(id)) {
                progress.pause("host " + id + " has not confirmed yet that it is drained");
            } else if (report.leaders().count() > 0) {
                String state =
                        "host " + id + " still leads " + count(report.leaders().count(), "group");
                progress.pause(
                        report.leaders().count(),
                        state,
                        state + ": " + names(report.leaders())
                                + "\n"
                                + "Each needs another voter that has caught up, on a host that runs and is not"
                                + " drained.");
            } else {
                hosts.print("host " + id + " is drained: it leads no group, and keeps "
                        + count(report.replicas(), "replica"));
                return;
            }
        }
    }

    void undrain(int id) throws Failure {
        require(hosts.hosts().membership(), id);
        Integer successor = leaderReport().catalogue().successors().get(id);
        if (successor != null) {
            throw new UserError("host " + id + " is replaced by host " + successor + ", which cannot be undone");
        }
        hosts.await(hosts.client().drain(id, false));
        hosts.print("host " + id + " is back in service; the groups that prefer it return to it");
    }

    /**
     * The successor is a learner of the catalogue until the last step, so the catalogue tolerates as many failures as before. The old host is
     * drained first: a group that was created on both of them could not move.
     */
    void replace(int id, Member successor) throws Failure {
        if (id == successor.id()) {
            throw new UserError("a host cannot replace itself; give the new host an id that no host has ever had");
        }
        Membership before = hosts.hosts().membership();
        boolean isBegun = isReplacementBegun(id, successor.id());
        if (!isBegun && !holdsReplicas(id)) {
            require(before, id);
        }
        Member known = before.find(successor.id());
        if (known != null && !known.address().equals(successor.address())) {
            throw new UserError("host " + known.id() + " has the address " + known.address()
                    + "; name that one, or give the new host an id that no host has ever had");
        }
        awaitRunning(successor);
        if (!isBegun) {
            if (before.find(id) != null) {
                hosts.await(hosts.client().drain(id, true));
            }
            change((now, change) -> now.find(successor.id()) != null ? null : change.putLearner(successor));
            hosts.await(hosts.client().replaceHost(id, successor.id()));
        }
        hosts.print("host " + successor.id() + " takes over the replicas of host " + id);
        int replicas = awaitMoves(id, successor);
        change((now, change) -> {
            if (now.find(id) == null) {
                return null;
            }
            return votes(now, id) && !votes(now, successor.id())
                    ? change.promote(successor.id()).remove(id)
                    : change.remove(id);
        });
        hosts.print("host " + id + " is replaced and removed; host " + successor.id() + " has "
                + count(replicas, "replica"));
    }

    private boolean isReplacementBegun(int id, int successor) throws Failure {
        Map<Integer, Integer> successors = leaderReport().catalogue().successors();
        Integer chosen = successors.get(id);
        if (chosen == null && successors.containsKey(successor)) {
            throw new UserError(
                    "host " + successor + " was replaced itself; give the new host an id that no host has ever had");
        }
        // A successor that was lost on the way has a successor of its own, and that one finishes the replacement.
        while (chosen != null && successors.containsKey(chosen)) {
            chosen = successors.get(chosen);
        }
        if (chosen != null && chosen != successor) {
            throw new UserError("host " + id + " was replaced already, by host " + chosen
                    + "; name that one, or replace it first if it is lost");
        }
        return chosen != null;
    }

    /** @return the replicas that the successor has */
    private int awaitMoves(int id, Member successor) throws Failure {
        Progress progress = new Progress(hosts);
        while (true) {
            HostReport report = hosts.reportOf(successor);
            if (report == null) {
                progress.pause("host " + successor.id() + " does not answer at " + successor.address());
            } else if (!report.catalogue().successors().containsKey(id)) {
                progress.pause("host " + successor.id() + " is still receiving the catalogue");
            } else if (report.moving().count() > 0) {
                String state =
                        report.moving().count() + " of " + count(report.replicas(), "replica") + " still to move";
                progress.pause(
                        report.moving().count(),
                        state,
                        state + ": " + names(report.moving())
                                + "\nEach needs a leader, and a replica on the new host that runs and catches up.");
            } else {
                return report.replicas();
            }
        }
    }

    void add(Member host, boolean isLearner) throws Failure {
        hosts.hosts();
        awaitRunning(host);
        change((now, change) -> {
            Member known = now.find(host.id());
            if (isLearner && votes(now, host.id())) {
                throw new UserError("host " + host.id() + " is already a voter; leave out --learner");
            }
            Member wanted = known == null ? host : new Member(host.id(), host.address(), known.priority());
            if (wanted.equals(known)) {
                return isLearner || votes(now, host.id()) ? null : change.promote(host.id());
            }
            return isLearner ? change.putLearner(wanted) : change.put(wanted);
        });
        hosts.print("host " + host.id() + " is a member, at " + host.address());
    }

    /** The host is drained first, which keeps new groups off it. */
    void remove(int id) throws Failure {
        require(hosts.hosts().membership(), id);
        Integer successor = leaderReport().catalogue().successors().get(id);
        if (successor != null) {
            throw new UserError("host " + id + " is being replaced by host " + successor
                    + "; run balsa host replace again to finish that");
        }
        if (!holdsReplicas(id)) {
            hosts.await(hosts.client().drain(id, true));
        }
        if (holdsReplicas(id) || isAnyReplicaMoving()) {
            evacuate(id);
        }
        change((now, change) -> now.find(id) == null ? null : change.remove(id));
        hosts.print("host " + id + " is removed");
    }

    private boolean isAnyReplicaMoving() throws Failure {
        for (Member host : hosts.hosts().membership().all()) {
            HostReport report = hosts.reportOf(host);
            if (report != null && report.moving().count() > 0) {
                return true;
            }
        }
        return false;
    }

    private void evacuate(int id) throws Failure {
        Progress progress = new Progress(hosts);
        for (int left = hosts.await(hosts.client().evacuate(id));
                left > 0;
                left = hosts.await(hosts.client().evacuate(id))) {
            String state = count(left, "replica") + " still to move off host " + id;
            progress.pause(
                    left,
                    state,
                    state + "\nEach needs a leader, a healthy host to go to, and a balsa.host.move-rate above 0.");
        }
    }

    private boolean holdsReplicas(int id) throws Failure {
        return hosts.await(hosts.client().groups()).stream()
                .anyMatch(group -> group.hosts().contains(id));
    }

    /** Nothing is changed for a host whose id or address is mistyped. */
    private void awaitRunning(Member host) throws Failure {
        HostReport report = hosts.client()
                .report(host.address(), hosts.timeout)
                .exceptionally(silent -> null)
                .join();
        if (report == null) {
            throw new Failure("no host of this cluster answers at " + host.address() + "; start host " + host.id()
                    + " there first, and run the command again");
        }
        if (report.id() != host.id()) {
            throw new UserError("the host at " + host.address() + " has the id " + report.id() + ", not " + host.id());
        }
    }

    private HostReport leaderReport() throws Failure {
        Progress progress = new Progress(hosts);
        while (true) {
            ClusterOutcome.Done now = hosts.hosts();
            HostReport report = hosts.reportOf(now.membership().find(now.leaderId()));
            if (report != null) {
                return report;
            }
            progress.pause("host " + now.leaderId() + ", which leads the catalogue, does not answer");
        }
    }

    /** @param wanted adds to an empty change what the present hosts lack; null if they lack nothing */
    private void change(BiFunction<Membership, MembershipChange, @Nullable MembershipChange> wanted) throws Failure {
        Progress progress = new Progress(hosts);
        Membership before = hosts.hosts().membership();
        while (true) {
            ClusterOutcome.Done now = hosts.hosts();
            MembershipChange change = wanted.apply(now.membership(), MembershipChange.from(now.index()));
            if (change == null) {
                hosts.advise(before, now.membership());
                return;
            }
            ClusterOutcome outcome =
                    hosts.client().changeHosts(change, hosts.timeout).join();
            if (outcome instanceof ClusterOutcome.Done done) {
                hosts.advise(before, done.membership());
                return;
            }
            if (outcome instanceof ClusterOutcome.Refused(ClusterRefusal why) && !isTemporary(why)) {
                throw new Failure("the hosts were not changed: " + RefusalText.of(why));
            }
            progress.pause("a change of the hosts is still in progress");
        }
    }

    private static boolean isTemporary(ClusterRefusal why) {
        return switch (why) {
            case CHANGE_UNDER_WAY, OUTDATED, TRANSFER_UNDER_WAY, NOT_ASKED -> true;
            default -> false;
        };
    }

    private static boolean votes(Membership hosts, int id) {
        return hosts.voters().stream().anyMatch(host -> host.id() == id);
    }

    private static Member require(Membership hosts, int id) {
        Member host = hosts.find(id);
        if (host == null) {
            throw new UserError("there is no host " + id + "; the hosts are "
                    + hosts.all().stream().map(Member::id).sorted().toList());
        }
        return host;
    }
}
