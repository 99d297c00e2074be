package io.balsa.transport.aeron;

/**
 * Tells a node that a client keeps a link only for a later change of leader. The node opens such links last, and closes them when it is short of
 * room. The signal has two parts:
 *
 * <ul>
 *   <li>While the link opens, its setup frames carry {@link Channels#SPARE_FLAG}. An external driver neither sets nor reads it.
 *   <li>On the open link, a mark follows the last frame: {@link TlsSession#SPARE}, or in plain text an empty fragment that neither begins nor
 *       ends a frame. The next frame puts the link in use again.
 * </ul>
 *
 * <p>Loop thread only.
 */
final class SpareSignal {
    private final Media media;
    private final Outbound outbound;
    private final byte flagsInUse;
    private boolean isSpare;
    private boolean isMarked;

    /**
     * @param outbound the link's data stream
     * @param isOperator whether the link, unless it is spare, carries {@link ClientAdmission#OPERATOR_FLAG}
     */
    SpareSignal(Media media, Outbound outbound, boolean isOperator) {
        flagsInUse = isOperator ? ClientAdmission.OPERATOR_FLAG : 0;
        this.media = media;
        this.outbound = outbound;
    }

    /** A frame on a link that stays spare, such as a late goodbye, needs another mark behind it. */
    void onFrame() {
        isMarked = false;
    }

    void setSpare(boolean spare) {
        if (spare != isSpare) {
            isSpare = spare;
            isMarked = false;
            media.hurry();
        }
    }

    /** Called before each maintenance of the link, which listens at that port. */
    void maintain(int port) {
        if (media.shared.socketOf(Channels.sessionId(port, 0)) instanceof ReceiveEndpoint socket) {
            socket.setupFlags = isSpare ? Channels.SPARE_FLAG : flagsInUse;
        }
        isMarked = isSpare && outbound.isConnected() && (isMarked || outbound.markSpare());
    }
}
