package io.balsa.internal.host.journal;

import java.util.ArrayDeque;

/**
 * Limits the entries of one round, per group and in total. Refused groups wait in a queue, and room in a later round is reserved for them
 * in that order, so the order in which groups run cannot starve one.
 */
final class WriteQuota {
    /** One group's use of the quota. */
    static final class Account {
        private final GroupJournal group;
        private long round;
        private long usedBytes;
        private int reservedBytes;
        /** The length that was refused; 0 unless the account is in the queue. */
        private int wantedBytes;

        Account(GroupJournal group) {
            this.group = group;
        }
    }

    private final BlockWriter writer;
    private final int groupBytes;
    private final int roundBytes;
    private final ArrayDeque<Account> refused = new ArrayDeque<>();
    /** Refused groups whose entries a full disk cannot store. In the buffer they would hold up the votes of all groups. */
    private final ArrayDeque<Account> withoutSpace = new ArrayDeque<>();

    private long round;
    private long reservedBytes;

    WriteQuota(BlockWriter writer, int groupBytes, int roundBytes) {
        this.writer = writer;
        this.groupBytes = groupBytes;
        this.roundBytes = roundBytes;
    }

    /** Whether the group may append that much now. If not, it is signalled when it may. */
    boolean admits(Account account, int length) {
        refresh(account);
        boolean isWithinQuota = account.usedBytes == 0 || account.usedBytes + length <= groupBytes;
        if (account.reservedBytes > 0
                || (isWithinQuota && hasRoom() && reservedBytes + length <= writer.spareBytes())) {
            return true;
        }
        if (account.wantedBytes == 0) {
            refused.add(account);
        }
        account.wantedBytes = Math.max(1, length);
        return false;
    }

    void charge(Account account, int length) {
        refresh(account);
        account.usedBytes += length;
        reservedBytes -= account.reservedBytes;
        account.reservedBytes = 0;
    }

    /** Reserves room in this round for refused groups, and signals them. */
    void admitRefused() {
        while (!withoutSpace.isEmpty()) {
            refused.addFirst(withoutSpace.removeLast());
        }
        int tooLong = Integer.MAX_VALUE;
        while (canAdmitRefused()) {
            Account account = refused.remove();
            if (account.wantedBytes >= tooLong || !writer.canStore(reservedBytes, account.wantedBytes)) {
                tooLong = Math.min(tooLong, account.wantedBytes);
                withoutSpace.add(account);
                continue;
            }
            refresh(account);
            account.reservedBytes += account.wantedBytes;
            reservedBytes += account.wantedBytes;
            account.wantedBytes = 0;
            account.group.signal();
        }
    }

    boolean hasRefused() {
        return !refused.isEmpty() || !withoutSpace.isEmpty();
    }

    boolean canAdmitRefused() {
        return !refused.isEmpty() && hasRoom();
    }

    /** Unused reservations expire. */
    void endRound() {
        round++;
        reservedBytes = 0;
    }

    /** The last append of a round may exceed the limit, so that a long one needs no more room than a short one. */
    private boolean hasRoom() {
        return writer.bufferedBytes() + reservedBytes < roundBytes;
    }

    private void refresh(Account account) {
        if (account.round != round) {
            account.round = round;
            account.usedBytes = 0;
            account.reservedBytes = 0;
        }
    }
}
