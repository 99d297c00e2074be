package io.balsa.internal.request;

/** Creates requesters for the tests of other packages. */
public final class Requesters {
    private Requesters() {}

    public static Requester client(long link, long correlationId) {
        return new Requester().set(Requester.CLIENT, link, correlationId);
    }
}
