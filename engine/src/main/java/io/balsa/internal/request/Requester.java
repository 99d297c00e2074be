package io.balsa.internal.request;

/** Who waits for an entry or a read; a flyweight that is filled in again and again. Loop thread. */
public final class Requester {
    /** Nobody. */
    public static final int NONE = 0;
    /** A call of this process; its correlation is its token. */
    public static final int LOCAL = 1;
    /** A client; its source is its link. */
    public static final int CLIENT = 2;
    /** A member that passed a command on; its source is its id. */
    public static final int MEMBER = 3;

    public int kind;
    long source;
    public long correlationId;

    // Of a remote request while it is admitted; otherwise 0.
    long roundTripNs;
    long timeoutNs;

    Requester set(int kind, long source, long correlationId) {
        this.kind = kind;
        this.source = source;
        this.correlationId = correlationId;
        roundTripNs = 0;
        timeoutNs = 0;
        return this;
    }

    Requester local(long token) {
        return set(LOCAL, 0, token);
    }
}
