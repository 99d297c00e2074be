package io.balsa.simulator;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.machine.Message;

/** Reads what a message under way says, as a value. Reused; one thread. */
final class MessageReader {
    private final SentFrame frame = new SentFrame();

    InFlight read(Message message) {
        frame.wrap(message.frame(), message.length());
        return new InFlight(
                message.id(),
                message.from(),
                message.to(),
                type(),
                frame.term(),
                first(),
                lastIndex(),
                frame.isAppend() ? frame.leaderCommit() : 0,
                isPositive(),
                message.isHeld());
    }

    private MessageType type() {
        return switch (frame.kind()) {
            case VOTE_REQUEST -> frame.isPreVote() ? MessageType.PRE_VOTE_REQUEST : MessageType.VOTE_REQUEST;
            case VOTE_REPLY -> frame.isPreVote() ? MessageType.PRE_VOTE_REPLY : MessageType.VOTE_REPLY;
            case APPEND_ENTRIES -> MessageType.APPEND;
            case APPEND_REPLY -> MessageType.APPEND_REPLY;
            case READ_INDEX_REQUEST -> MessageType.READ_INDEX_REQUEST;
            case READ_INDEX_REPLY -> MessageType.READ_INDEX_REPLY;
            case REQUESTS -> MessageType.REQUESTS;
            case REPLIES -> MessageType.REPLIES;
            case SNAPSHOT_OFFER -> MessageType.SNAPSHOT_OFFER;
            case SNAPSHOT_REQUEST -> frame.asksForSnapshotBytes() ? MessageType.SNAPSHOT_REQUEST : MessageType.OTHER;
            case SNAPSHOT_CHUNK -> MessageType.SNAPSHOT_CHUNK;
            case OTHER -> MessageType.OTHER;
        };
    }

    private long first() {
        return switch (frame.kind()) {
            case APPEND_ENTRIES -> frame.prevLogIndex() + 1;
            case SNAPSHOT_REQUEST, SNAPSHOT_CHUNK -> frame.snapshotPosition();
            default -> 0;
        };
    }

    private long lastIndex() {
        return switch (frame.kind()) {
            case VOTE_REQUEST -> frame.lastLogIndex();
            case APPEND_ENTRIES -> frame.lastEntryIndex();
            case APPEND_REPLY -> frame.isAcknowledgement() ? frame.matchIndex() : frame.rejectedIndex();
            case READ_INDEX_REPLY -> frame.readIndex();
            case SNAPSHOT_OFFER, SNAPSHOT_REQUEST -> frame.snapshotIndex();
            default -> 0;
        };
    }

    private boolean isPositive() {
        return switch (frame.kind()) {
            case VOTE_REPLY -> frame.isGranted();
            case APPEND_REPLY -> frame.isAcknowledgement();
            case READ_INDEX_REPLY -> frame.readIndex() >= 0;
            default -> false;
        };
    }
}
