package io.balsa.redis;

import io.balsa.api.Reason;
import io.balsa.redis.resp.Arguments;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Decides whether this node runs a command that a client has sent, and refuses it if not. Used by the connection's reader. */
final class CommandGate {
    /** Commands without keys, outside the categories {@code @read} and {@code @write}, that reach the store. */
    private static final Set<String> REACH_THE_STORE =
            Set.of("publish", "subscribe", "psubscribe", "time", "config|set");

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
        if (lease.covers(call.session.lastReadNs) || !reachesStore(spec, words)) {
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
                        ? ErrorText.BEHIND_FULL_DISK
                        : call.node.redirection().notApplied(reason, isWrite));
        return false;
    }

    private boolean isPermitted(CommandSpec spec, Arguments words) {
        Denial denial = call.access.check(spec, words);
        if (denial == null) {
            return true;
        }
        if (isExec(spec)) {
            call.transaction.end();
            call.error("EXECABORT Transaction discarded because of: " + denial.reply());
        } else {
            call.refuse(denial.reply());
        }
        if (denial.endsConnection()) {
            call.leave();
        }
        return false;
    }

    /** Other commands concern only this node. They work without a leader, so that a cluster can be diagnosed. */
    private boolean reachesStore(CommandSpec spec, Arguments words) {
        if (call.transaction.isOpen()) {
            return isExec(spec);
        }
        CommandCategories.Entry command = CommandCategories.find(spec, words);
        return command != null
                && (spec.keys() != CommandSpec.Keys.NONE
                        || command.categories().contains("keyspace")
                        || REACH_THE_STORE.contains(command.name()));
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
