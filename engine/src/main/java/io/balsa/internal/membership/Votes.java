package io.balsa.internal.membership;

import org.agrona.collections.IntHashSet;

/** Whom a candidate asked in its present campaign, who granted and who refused (Raft §5.2). Voters are named by their ids. */
public final class Votes {
    private final IntHashSet asked = new IntHashSet();
    private final IntHashSet granted = new IntHashSet();
    private final IntHashSet refused = new IntHashSet();

    /** A campaign begins: nobody was asked. */
    public void clear() {
        asked.clear();
        granted.clear();
        refused.clear();
    }

    /** Those who refused count as not asked, because they may answer otherwise by now. */
    public void forgetRefusals() {
        asked.removeAll(refused);
        granted.removeAll(refused);
        refused.clear();
    }

    public void onAsked(int voter) {
        asked.add(voter);
    }

    public void onGranted(int voter) {
        granted.add(voter);
    }

    public void onRefused(int voter) {
        refused.add(voter);
    }

    public boolean wasAsked(int voter) {
        return asked.contains(voter);
    }

    public boolean hasGranted(int voter) {
        return granted.contains(voter);
    }

    public boolean hasRefused(int voter) {
        return refused.contains(voter);
    }
}
