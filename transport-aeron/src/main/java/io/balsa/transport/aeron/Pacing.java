package io.balsa.transport.aeron;

import io.aeron.driver.MediaDriver;

/** What the sockets of one driver of our own share for congestion control and retransmission. */
record Pacing(CongestionWindows windows, PacedSendEndpoint.Linger linger) {
    Pacing() {
        this(new CongestionWindows(), new PacedSendEndpoint.Linger());
    }

    /** Sets a driver up. The embedded one replaces the sockets with subclasses of its own. */
    void install(MediaDriver.Context context, boolean controlsCongestion) {
        context.retransmitUnicastLingerGenerator(linger)
                .sendChannelEndpointSupplier(
                        (channel, status, of) -> new PacedSendEndpoint(channel, status, of, linger))
                .receiveChannelEndpointSupplier((channel, dispatcher, status, of) ->
                        new PacedReceiveEndpoint(channel, dispatcher, status, of, windows));
        if (controlsCongestion) {
            windows.install(context);
        }
    }
}
