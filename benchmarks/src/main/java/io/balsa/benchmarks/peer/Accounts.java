package io.balsa.benchmarks.peer;

/** What the ledgers of all peers share: the layout of a command, and the checksum of an account. */
public final class Accounts {
    /** Offsets of the longs that follow the token. */
    public static final int FROM = 8;

    public static final int TO = 16;
    public static final int AMOUNT = 24;
    public static final int COMMAND_BYTES = 32;

    /** In place of an amount: opens the accounts from {@link #FROM} up to, but not including, {@link #TO}. */
    public static final long OPEN = 0;

    public static final long OPENING_BALANCE = 1_000_000;

    private static final long GOLDEN_RATIO = 0x9E3779B97F4A7C15L;

    private Accounts() {}

    /** Linear in the balance and the transfers, so a client can predict the sum over all accounts without keeping them. */
    public static long checksum(long account, long balance, long transfers) {
        return (mix(account) | 1) * (balance + GOLDEN_RATIO * transfers);
    }

    /** The output function of SplitMix64. */
    public static long mix(long value) {
        long mixed = (value + 1) * GOLDEN_RATIO;
        mixed = (mixed ^ mixed >>> 30) * 0xBF58476D1CE4E5B9L;
        mixed = (mixed ^ mixed >>> 27) * 0x94D049BB133111EBL;
        return mixed ^ mixed >>> 31;
    }
}
