package io.balsa.redis;

import io.balsa.api.Identity.Role;
import io.balsa.api.Reason;
import io.balsa.redis.resp.Arguments;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether this node runs a command that a client has sent, and refuses it if not. Used by the connection's reader. */
final class CommandGate {
    /** Commands without keys, outside the categories {@code @read} and {@code @write}, that reach the store. */
    private static final Set<String> REACH_THE_STORE =
            Set.of("publish", "subscribe", "psubscribe", "time", "config|set");

    /** Commands that work without a leader, besides CLUSTER and those that concern only the connection. */
    private static final Set<String> NEED_NO_LEADER = Set.of("info", "role", "unsubscribe", "punsubscribe");

    private final Call call;
    private final UsersLease lease;

    /** Why the lease could not be renewed for the input that arrived at {@link #failedInputNs}. */
    private @Nullable Reason failure;

    private long failedInputNs;

    CommandGate(Call call) {
        this.call = call;
        this.lease = call.node.access().lease();
    }

    /** @return false if the command was answered with an error */
    boolean admits(CommandSpec spec, Arguments words) {
        if (!isPermitted(spec, words)) {
            return false;
        }
        String moved = call.node.redirection().answer(spec, words);
        if (moved != null) {
            call.refuse(moved);
            return false;
        }
        if (lease.covers(call.session.lastReadNs) || !needsLease(spec, words)) {
            return true;
        }
        Reason reason = renewLease();
        if (reason == null) {
            return isPermitted(spec, words);
        }
        if (isExec(spec)) {
            call.transaction.end();
        }
        boolean isWrite = !spec.flags().contains("readonly");
        call.error(
                reason == Reason.DISK_FULL
                        ? ErrorText.OWN_STORE_UNUSABLE
                        : call.node.redirection().notApplied(reason, isWrite));
        return false;
    }

    private boolean isPermitted(CommandSpec spec, Arguments words) {
        Denial denial = call.access.check(spec, words);
        if (denial == null) {
            return true;
        }
        String reply = denial.equals(Denial.PROTECTED) ? AuthCommand.keepOut(call) : denial.reply();
        if (isExec(spec)) {
            call.transaction.end();
            call.error("EXECABORT Transaction discarded because of: " + reply);
        } else {
            call.refuse(reply);
        }
        if (denial.endsConnection()) {
            call.leave();
        }
        return false;
    }

    private boolean needsLease(CommandSpec spec, Arguments words) {
        if (call.transaction.isOpen()) {
            return isExec(spec);
        }
        CommandCategories.Entry command = CommandCategories.find(spec, words);
        return command != null
                && (reachesStore(spec, command) || call.access.dependsOnUsers() && !needsNoLeader(command));
    }

    private static boolean reachesStore(CommandSpec spec, CommandCategories.Entry command) {
        return spec.keys() != CommandSpec.Keys.NONE
                || command.categories().contains("keyspace")
                || REACH_THE_STORE.contains(command.name());
    }

    /** Clients must be able to connect and to find another node, and operators to diagnose a cluster. */
    private static boolean needsNoLeader(CommandCategories.Entry command) {
        return command.role() == Role.READ
                && (command.categories().contains("connection")
                        || command.categories().contains("transaction")
                        || command.name().startsWith("cluster|")
                        || NEED_NO_LEADER.contains(command.name()));
    }

    /** Commands that arrived together fail together, and do not each wait for a leader. */
    private @Nullable Reason renewLease() {
        if (failure == null || failedInputNs != call.session.lastReadNs) {
            failure = lease.renew(call);
            failedInputNs = call.session.lastReadNs;
        }
        return failure;
    }

    private static boolean isExec(CommandSpec spec) {
        return spec.name().equals("exec");
    }
}
