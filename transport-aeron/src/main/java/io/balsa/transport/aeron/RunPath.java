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

    /** One refusal proves nothing: a blackhole route may have gone between the run and the single datagram. */
    static final int REFUSALS_IN_A_ROW = 2;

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
    private int refusals;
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

    /** The kernel has refused a run, and then sent its first datagram alone. Other errors than these pass, such as that of a closed port. */
    void onError(int errno, long nowNs) {
        switch (errno) {
            case EINVAL, EMSGSIZE ->
                onRefused("its path's MTU is too small for balsa.transport.udp.mtu; lower that key", nowNs);
            case EIO, ENOPROTOOPT, EOPNOTSUPP ->
                onRefused("its network device or route does not support segmentation offload", nowNs);
            case EPERM -> onLost(nowNs);
            default -> {}
        }
    }

    private void onRefused(String reason, long nowNs) {
        if (++refusals >= REFUSALS_IN_A_ROW) {
            turnOff(reason, nowNs);
        }
    }

    /** The kernel has accepted a run. */
    void onSent() {
        refusals = 0;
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
        refusals = 0;
        offSinceNs = nowNs;
        losses = 0;
        if (!wasLogged) {
            wasLogged = true;
            log.warn("sending datagrams to " + Channels.endpoint(destination)
                    + " one by one, which takes more processor time: " + reason);
        }
    }
}
