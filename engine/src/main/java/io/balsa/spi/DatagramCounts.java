package io.balsa.spi;

/**
 * The datagrams of a transport, and the system calls that carried them. Loop thread only.
 *
 * @hidden Internal, not part of the API.
 */
public final class DatagramCounts {
    private long sent;
    private long sendCalls;
    private long received;
    private long receiveCalls;

    /** One system call has sent so many. */
    public void onSent(int datagrams) {
        sent += datagrams;
        sendCalls++;
    }

    /** One system call has received so many. */
    public void onReceived(int datagrams) {
        received += datagrams;
        receiveCalls++;
    }

    public long sent() {
        return sent;
    }

    public long sendCalls() {
        return sendCalls;
    }

    public long received() {
        return received;
    }

    public long receiveCalls() {
        return receiveCalls;
    }
}
