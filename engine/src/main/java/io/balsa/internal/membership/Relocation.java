package io.balsa.internal.membership;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cluster that moved to other addresses while it was down. No leader can be elected at the addresses in the log, so no change of the members
 * can correct them. A node that finds this when it starts takes the addresses from its file, until a leader has written them to the log.
 *
 * <p>A file that merely is out of date must not count. So it has to give this node another address than the log, and so many other voters that
 * the rest is no majority. Safety never depends on an address: each frame names its sender, its receiver and their data directories.
 */
final class Relocation {
    private final Membership file;
    private final int nodeId;
    private final String formerAddress;

    private Relocation(Membership file, int nodeId, String formerAddress) {
        this.file = file;
        this.nodeId = nodeId;
        this.formerAddress = formerAddress;
    }

    /** @return null when the addresses in the log hold */
    static @Nullable Relocation detect(Membership logged, Membership file, int nodeId) {
        Member self = logged.find(nodeId);
        if (self == null || !hasMoved(self, file)) {
            return null;
        }
        long staying = new Quorum(logged).reached(id -> hasMoved(logged.find(id), file) ? 0 : 1);
        return staying >= 1 ? null : new Relocation(file, nodeId, self.address());
    }

    private static boolean hasMoved(@Nullable Member logged, Membership file) {
        Member named = logged == null ? null : file.find(logged.id());
        return logged != null && named != null && !named.address().equals(logged.address());
    }

    /** A configuration from before the move with the addresses of the file, and any other as it is. Priorities stay those of the log. */
    Membership apply(Membership logged) {
        Member self = logged.find(nodeId);
        if (self == null || !self.address().equals(formerAddress) || detect(logged, file, nodeId) == null) {
            return logged;
        }
        List<Member> moved = logged.all().stream().map(this::atNewAddress).toList();
        return logged.withDetailsOf(Membership.of(moved));
    }

    private Member atNewAddress(Member logged) {
        Member named = file.find(logged.id());
        return named == null ? logged : new Member(logged.id(), named.address(), logged.priority());
    }
}
