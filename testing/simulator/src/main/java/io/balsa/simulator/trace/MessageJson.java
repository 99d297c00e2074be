package io.balsa.simulator.trace;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/** What members say to each other as JSON, in the words of the specification ({@code architecture/spec}). Reused; one thread. */
public final class MessageJson {
    private final SentFrame frame = new SentFrame();

    /**
     * Describes the frame that takes up the first {@code length} bytes of a buffer. Null for a frame that is none of the
     * specification's messages. Read indexes of the rounds of reads are left out.
     */
    public @Nullable String of(DirectBuffer buffer, int length) {
        frame.wrap(buffer, length);
        return switch (frame.kind()) {
            case VOTE_REQUEST -> message("voteRequest", this::voteRequest);
            case VOTE_REPLY -> message("voteReply", this::voteReply);
            case APPEND_ENTRIES -> message("append", this::append);
            case APPEND_REPLY -> message("appendReply", this::appendReply);
            default -> null;
        };
    }

    private String message(String type, Consumer<JsonGenerator> body) {
        return Json.object(json -> body.accept(json.writeStringProperty("type", type)
                .writeNumberProperty("from", frame.sender())
                .writeNumberProperty("to", frame.receiver())
                .writeNumberProperty("term", frame.term())));
    }

    private void voteRequest(JsonGenerator json) {
        json.writeStringProperty("kind", voteKind())
                .writeNumberProperty("campaign", frame.campaignId())
                .writeNumberProperty("lastIndex", frame.lastLogIndex())
                .writeNumberProperty("lastTerm", frame.lastLogTerm());
    }

    private void voteReply(JsonGenerator json) {
        json.writeStringProperty("kind", voteKind())
                .writeNumberProperty("campaign", frame.campaignId())
                .writeBooleanProperty("granted", frame.isGranted());
    }

    private String voteKind() {
        return frame.isPreVote() ? "prevote" : "vote";
    }

    private void append(JsonGenerator json) {
        json.writeNumberProperty("request", frame.requestId())
                .writeNumberProperty("prevIndex", frame.prevLogIndex())
                .writeNumberProperty("prevTerm", frame.prevLogTerm())
                .writeNumberProperty("commit", frame.leaderCommit())
                .writeArrayPropertyStart("entries");
        // One term for each index: the specification has no batches.
        for (EntryFrame entry : frame.entries()) {
            for (int i = 0; i < entry.indexCount(); i++) {
                json.writeNumber(entry.term());
            }
        }
        json.writeEndArray();
    }

    private void appendReply(JsonGenerator json) {
        json.writeNumberProperty("request", frame.requestId())
                .writeStringProperty("result", appendResult())
                .writeNumberProperty("match", frame.matchIndex())
                .writeNumberProperty("conflictTerm", frame.conflictTerm())
                .writeNumberProperty("conflictIndex", frame.conflictIndex())
                .writeNumberProperty("rejected", frame.rejectedIndex());
    }

    private String appendResult() {
        if (frame.isAcknowledgement()) {
            return "accepted";
        }
        return frame.isConflict() ? "conflict" : "stale";
    }
}
