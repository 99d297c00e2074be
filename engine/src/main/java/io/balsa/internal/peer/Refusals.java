package io.balsa.internal.peer;

import io.balsa.api.RaftListener;
import io.balsa.api.Refusal;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.Map;
import org.agrona.collections.Int2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/** Tells once who is not listened to, and who does not listen, however many frames say so. Loop thread. */
public final class Refusals {
    /** Whoever names itself as somebody beyond these is one stranger. */
    private static final int MOST_KNOWN = 64;

    private static final int STRANGER = 0;

    private final Map<Integer, EnumSet<Refusal>> told = new HashMap<>();
    private final EnumSet<Refusal> toldHere = EnumSet.noneOf(Refusal.class);
    private final RaftListener listener;
    private final FailureDetector failureDetector;
    private final Introductions introductions;

    /** Why each sender was last refused, until it is heard. Made on demand, because a host has very many loops. */
    private @Nullable Int2ObjectHashMap<Refusal> latest;

    private @Nullable Refusal refusedBy;

    public Refusals(RaftListener listener, FailureDetector failureDetector, Introductions introductions) {
        this.listener = listener;
        this.failureDetector = failureDetector;
        this.introductions = introductions;
    }

    /** A frame was dropped for who sent it. */
    public void onRefused(int sender, Refusal why) {
        if (why != Refusal.OTHER_CLUSTER) {
            // So that it hears as whom it is known here.
            introductions.introduceAgain(sender);
        }
        // While the newest life of a member answers, what comes from an earlier one was on its way.
        if (why != Refusal.OLDER_DATA || !failureDetector.answers(sender)) {
            tell(sender, why);
        }
    }

    /** A frame was dropped because its sender has another history. */
    public void onOtherHistory(int sender) {
        if (isNews(sender, Refusal.OTHER_CLUSTER)) {
            listener.onOtherHistory(sender);
        }
    }

    /**
     * That node took part in a recovery, and this one did not. A recovery renames directories and changes the members, so these refusals are
     * expected, and their advice would undo it. The node's notice of its history is reported instead.
     */
    public void onNewerHistory(int sender) {
        if (told.containsKey(sender) || told.size() < MOST_KNOWN) {
            told.computeIfAbsent(sender, any -> EnumSet.noneOf(Refusal.class))
                    .addAll(EnumSet.of(Refusal.OTHER_DATA, Refusal.NO_MEMBER));
        }
    }

    private void tell(int sender, Refusal why) {
        if (isNews(sender, why)) {
            listener.onRefused(sender, why);
        }
    }

    private boolean isNews(int sender, Refusal why) {
        int who = told.containsKey(sender) || told.size() < MOST_KNOWN ? sender : STRANGER;
        latest = latest == null ? new Int2ObjectHashMap<>() : latest;
        latest.put(who, why);
        return told.computeIfAbsent(who, any -> EnumSet.noneOf(Refusal.class)).add(why);
    }

    /** A member objects to this node. */
    public void onRefusedBy(int member, Refusal why) {
        if (toldHere.add(why)) {
            refusedBy = why;
            listener.onRefusedBy(member, why);
        }
    }

    /** A member's cluster does not list this node. */
    public void onNotListed(int member) {
        refusedBy = Refusal.NO_MEMBER;
        listener.onNotListed(member);
    }

    /** A node that knows a leader takes part. */
    public void onLeader(int leaderId) {
        if (leaderId != 0) {
            refusedBy = null;
        }
    }

    /** A frame of a member was admitted. */
    public void onHeard(int member) {
        if (latest != null) {
            latest.remove(member);
        }
    }

    /** Why the frames of a member are dropped; null if they are not, or none arrive. */
    public @Nullable Refusal of(int member) {
        return latest == null || failureDetector.answers(member) ? null : latest.get(member);
    }

    /** Why the members drop the frames of this node; null if they do not. */
    public @Nullable Refusal refusedBy() {
        return refusedBy;
    }

    /** A member is listened to, after a silence or in a new life: what is wrong from now on is told anew. */
    public void onAccepted(int member) {
        told.remove(member);
    }

    /** This node begins a new life: who objects from now on is told anew. */
    public void onReadmitted() {
        toldHere.clear();
    }
}
