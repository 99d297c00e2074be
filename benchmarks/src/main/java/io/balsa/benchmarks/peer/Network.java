package io.balsa.benchmarks.peer;

import java.util.List;
import java.util.Locale;

/** The size of datagrams on the loopback interface. TCP peers are not affected, because the kernel cuts their segments. */
public enum Network {
    /** The long datagrams that only loopback carries. */
    LOOPBACK,
    /** Each peer's default between machines. */
    ETHERNET;

    /** The help of {@code --network}. */
    public static final String HELP = "loopback for datagrams of 32 KiB, or ethernet for each peer's default between"
            + " machines: udp.mtu for Balsa, and 1408 bytes for floor and every mode of aeron. It does not affect"
            + " jraft and ratis, which use TCP, or microraft (default: loopback).";

    private static final int AERON_DEFAULT_MTU = 1408;

    /** @throws IllegalArgumentException when there is none of that name */
    public static Network of(String word) {
        return Choice.of("network", word, List.of(values()), Network::word);
    }

    public String word() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** The longest datagram of a plain Aeron driver, in bytes, given its size on loopback. */
    public int aeronMtu(int onLoopback) {
        return this == ETHERNET ? AERON_DEFAULT_MTU : onLoopback;
    }
}
