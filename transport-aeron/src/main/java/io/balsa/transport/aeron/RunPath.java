package io.balsa.transport.aeron;

import java.net.InetSocketAddress;
import java.util.concurrent.TimeUnit;

/**
 * Whether the path to one destination carries runs. The kernel may refuse them, or a driver, tunnel or firewall may drop them in silence while
 * single datagrams pass. Runs are then turned off, and tried again much later, because routes change and congestion can look the same.
 */
final class RunPath {
    /** On a path that merely loses datagrams, so many runs in a row hardly lose the same one. */
    static final int LOSSES_IN_A_ROW = 8;

    static final long RETRY_NS = TimeUnit.MINUTES.toNanos(10);

    // Linux's error numbers.
    static final int EPERM = 1;
    static final int EIO = 5;
    static final int EAGAIN = 11;
    static final int EINVAL = 22;
    static final int EMSGSIZE = 90;
    static final int ENOPROTOOPT = 92;
    static final int EOPNOTSUPP = 95;
    static final int ECONNREFUSED = 111;

    private final InetSocketAddress destination;
    private final ErrorLog log;
    private int losses;
    private boolean isOff;
    private boolean wasLogged;
    private long offSinceNs;

    RunPath(InetSocketAddress destination, ErrorLog log) {
        this.destination = destination;
        this.log = log;
    }

    boolean carriesRuns(long nowNs) {
        isOff &= nowNs - offSinceNs < RETRY_NS;
        return !isOff;
    }

    /** The kernel has refused a run. Other errors than these concern single datagrams too, such as a port that is closed. */
    void onError(int errno, long nowNs) {
        switch (errno) {
            case EINVAL, EMSGSIZE ->
                turnOff("its path's MTU is too small for balsa.transport.udp.mtu; lower that key", nowNs);
            case EIO, ENOPROTOOPT, EOPNOTSUPP ->
                turnOff("its network device or route does not support segmentation offload", nowNs);
            default -> {}
        }
    }

    /** A run was lost or rejected by a firewall, and its datagrams passed one by one. */
    void onLost(long nowNs) {
        if (++losses >= LOSSES_IN_A_ROW) {
            turnOff("its path drops runs of datagrams, but not single ones", nowNs);
        }
    }

    void onDelivered() {
        losses = 0;
    }

    private void turnOff(String reason, long nowNs) {
        isOff = true;
        offSinceNs = nowNs;
        losses = 0;
        if (!wasLogged) {
            wasLogged = true;
            log.warn("sending datagrams to " + Channels.endpoint(destination)
                    + " one by one, which takes more processor time: " + reason);
        }
    }
}
