package io.balsa.benchmarks.peer;

import java.util.UUID;
import org.agrona.DirectBuffer;

/**
 * What the second ledger adds to {@link Accounts}: a random UUID as the key, and a unique name with an index. In a transfer,
 * {@link Accounts#FROM} and {@link Accounts#TO} hold the upper halves of the keys.
 */
public final class NamedAccounts {
    public static final int FROM_LOW = 32;
    public static final int TO_LOW = 40;
    public static final int TRANSFER_BYTES = 48;

    /** In place of an amount: gives the first account the name at {@link #NAME}. */
    public static final long RENAME = -1;

    /** ASCII, after its length. */
    public static final int NAME = 40;

    public static final int RENAME_BYTES = 64;

    private NamedAccounts() {}

    public static UUID key(long account) {
        return new UUID(Accounts.mix(account), Accounts.mix(~account));
    }

    /** Different for every number. An account is opened with the name of its own number. */
    public static String name(long number) {
        return "user-" + Long.toUnsignedString(Accounts.mix(number), Character.MAX_RADIX);
    }

    /** What an account adds to the checksum if the index finds it by its name. */
    public static long checksum(long account, String name) {
        return Accounts.mix(Accounts.mix(account) ^ name.hashCode());
    }

    public static UUID from(DirectBuffer command, int offset) {
        return new UUID(command.getLong(offset + Accounts.FROM), command.getLong(offset + FROM_LOW));
    }

    public static UUID to(DirectBuffer command, int offset) {
        return new UUID(command.getLong(offset + Accounts.TO), command.getLong(offset + TO_LOW));
    }
}
