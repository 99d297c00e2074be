package io.balsa.simulator.frame;

import io.balsa.codec.SessionChange;
import io.balsa.codec.SessionEntryDecoder;
import io.balsa.codec.SessionTermsDecoder;
import io.balsa.spi.EntryFrame;
import org.jspecify.annotations.Nullable;

/** What an entry about a session says of how long that lasts. */
public record SessionRenewal(long session, long timeoutMs, boolean isKeepAlive, boolean isResumption) {
    /** Null for any other entry, and for one without the terms of its session, except for an opening. */
    public static @Nullable SessionRenewal of(EntryFrame entry) {
        int length = SessionEntryDecoder.BLOCK_LENGTH;
        if (!SentFrame.changesSessions(entry) || entry.length() < length) {
            return null;
        }
        SessionEntryDecoder change = new SessionEntryDecoder()
                .wrap(entry.buffer(), entry.offset(), length, SessionEntryDecoder.SCHEMA_VERSION);
        if (entry.length() < length + SessionTermsDecoder.BLOCK_LENGTH) {
            boolean opens = change.change() == SessionChange.OPEN;
            return opens ? new SessionRenewal(change.session(), change.timeoutMs(), false, false) : null;
        }
        long idleMs = new SessionTermsDecoder()
                .wrap(
                        entry.buffer(),
                        entry.offset() + length,
                        SessionTermsDecoder.BLOCK_LENGTH,
                        SessionTermsDecoder.SCHEMA_VERSION)
                .idleMs();
        return new SessionRenewal(
                change.session(),
                idleMs > 0 ? idleMs : change.timeoutMs(),
                change.change() == SessionChange.KEEP_ALIVE,
                change.change() == SessionChange.RESUME);
    }
}
