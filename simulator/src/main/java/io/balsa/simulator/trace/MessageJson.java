package io.balsa.simulator.trace;

import io.balsa.simulator.frame.SentFrame;
import io.balsa.spi.EntryFrame;
import java.util.StringJoiner;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** What members say to each other as JSON, in the words of the specification ({@code docs/spec}). Reused; one thread. */
public final class MessageJson {
    private final SentFrame frame = new SentFrame();

    /**
     * Describes the frame that takes up the first {@code length} bytes of a buffer. Null for a frame that is none of the
     * specification's messages. Read indexes of the rounds of reads are left out.
     */
    public @Nullable String of(DirectBuffer buffer, int length) {
        frame.wrap(buffer, length);
        return switch (frame.kind()) {
            case VOTE_REQUEST -> voteRequest();
            case VOTE_REPLY -> voteReply();
            case APPEND_ENTRIES -> append();
            case APPEND_REPLY -> appendReply();
            default -> null;
        };
    }

    private String voteRequest() {
        return begin("voteRequest")
                .add("kind", voteKind())
                .add("campaign", frame.campaignId())
                .add("lastIndex", frame.lastLogIndex())
                .add("lastTerm", frame.lastLogTerm())
                .end();
    }

    private String voteReply() {
        return begin("voteReply")
                .add("kind", voteKind())
                .add("campaign", frame.campaignId())
                .addRaw("granted", String.valueOf(frame.isGranted()))
                .end();
    }

    private String voteKind() {
        return frame.isPreVote() ? "prevote" : "vote";
    }

    private String append() {
        return begin("append")
                .add("request", frame.requestId())
                .add("prevIndex", frame.prevLogIndex())
                .add("prevTerm", frame.prevLogTerm())
                .add("commit", frame.leaderCommit())
                .addRaw("entries", termsOfEntries())
                .end();
    }

    /** One for each index: the specification has no batches. */
    private String termsOfEntries() {
        StringJoiner terms = new StringJoiner(",", "[", "]");
        for (EntryFrame entry : frame.entries()) {
            for (int i = 0; i < entry.indexCount(); i++) {
                terms.add(Long.toString(entry.term()));
            }
        }
        return terms.toString();
    }

    private String appendReply() {
        return begin("appendReply")
                .add("request", frame.requestId())
                .add("result", appendResult())
                .add("match", frame.matchIndex())
                .add("conflictTerm", frame.conflictTerm())
                .add("conflictIndex", frame.conflictIndex())
                .add("rejected", frame.rejectedIndex())
                .end();
    }

    private String appendResult() {
        if (frame.isAcknowledgement()) {
            return "accepted";
        }
        return frame.isConflict() ? "conflict" : "stale";
    }

    private JsonLine begin(String type) {
        return new JsonLine()
                .add("type", type)
                .add("from", frame.sender())
                .add("to", frame.receiver())
                .add("term", frame.term());
    }
}
