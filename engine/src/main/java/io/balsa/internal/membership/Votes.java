package io.balsa.internal.membership;

import java.util.Arrays;

/** Whom a candidate asked in its present campaign, who granted and who refused (Raft §5.2). Voters are named by their ids. */
public final class Votes {
    private static final int ASKED = 1;
    private static final int GRANTED = 2;
    private static final int REFUSED = 4;

    /** Pairs of an id and its flags. Every group of a host has this, and only a few voters. */
    private int[] pairs = {};

    /** A campaign begins: nobody was asked. */
    public void clear() {
        forget(ASKED | GRANTED | REFUSED);
    }

    /** Those who refused count as not asked, because they may answer otherwise by now. */
    public void forgetRefusals() {
        forget(REFUSED);
    }

    public void onAsked(int voter) {
        set(voter, ASKED);
    }

    public void onGranted(int voter) {
        set(voter, GRANTED);
    }

    public void onRefused(int voter) {
        set(voter, REFUSED);
    }

    public boolean wasAsked(int voter) {
        return has(voter, ASKED);
    }

    public boolean hasGranted(int voter) {
        return has(voter, GRANTED);
    }

    public boolean hasRefused(int voter) {
        return has(voter, REFUSED);
    }

    /** Clears all flags of the voters that have any of these. */
    private void forget(int flags) {
        for (int at = 1; at < pairs.length; at += 2) {
            pairs[at] = (pairs[at] & flags) == 0 ? pairs[at] : 0;
        }
    }

    private void set(int voter, int flag) {
        int at = find(voter);
        if (at == pairs.length) {
            pairs = Arrays.copyOf(pairs, at + 2);
            pairs[at] = voter;
        }
        pairs[at + 1] |= flag;
    }

    private boolean has(int voter, int flag) {
        int at = find(voter);
        return at < pairs.length && (pairs[at + 1] & flag) != 0;
    }

    private int find(int voter) {
        int at = 0;
        while (at < pairs.length && pairs[at] != voter) {
            at += 2;
        }
        return at;
    }
}
