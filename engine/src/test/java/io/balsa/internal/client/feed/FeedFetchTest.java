package io.balsa.internal.client.feed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.codec.EntryType;
import io.balsa.codec.FeedMode;
import io.balsa.codec.FeedPageDecoder;
import io.balsa.codec.FeedPageEncoder;
import io.balsa.codec.FeedStatus;
import io.balsa.internal.wire.NewEvent;
import io.balsa.internal.wire.StoredEvent;
import io.balsa.spi.EntryFrame;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** A reader that stands inside an index asks a member of 0.10.0, which answers with all of that index. */
class FeedFetchTest {
    private static final int EVENT_LENGTH = 40;

    private static FeedFetch request(FeedMode mode, int fromEvents) {
        FeedFetch fetch = new FeedFetch(() -> {});
        fetch.mode = mode;
        fetch.from = 7;
        fetch.fromEvents = fromEvents;
        fetch.clear();
        return fetch;
    }

    /** With the five events of index 7. */
    private static FeedFetch wholeIndex(FeedMode mode) {
        UnsafeBuffer events = new UnsafeBuffer(new byte[5 * EVENT_LENGTH]);
        for (int number = 1; number <= 5; number++) {
            new NewEvent()
                    .at(7, number, 0)
                    .published(new byte[4], new UnsafeBuffer())
                    .write(events, (number - 1) * EVENT_LENGTH);
        }
        FeedFetch page = request(mode, 0);
        int at = page.reserve(EntryFrame.frameLength(events.capacity()));
        new EntryFrame.Writer().origin(0, 0, 0).write(page.page(), at, EntryType.NO_OP, 7, 1, events);
        page.status = FeedStatus.COMMANDS;
        page.next = 8;
        return page;
    }

    private static FeedPageDecoder sent(FeedFetch page, int version) {
        ExpandableArrayBuffer frame = new ExpandableArrayBuffer();
        page.writePart(new FeedPageEncoder().wrap(frame, 0), 0, page.length());
        return new FeedPageDecoder().wrap(frame, 0, FeedPageDecoder.BLOCK_LENGTH, version);
    }

    @Test
    void aCopyOfTheStoredEventsBeginsWhereItAsked() {
        FeedFetch copy = request(FeedMode.STORED_EVENTS, 3);

        assertThat(copy.readPart(sent(wholeIndex(FeedMode.STORED_EVENTS), 19))).isTrue();

        assertThat(copy.storedEvents()).hasSize(2 * EVENT_LENGTH);
        assertThat(StoredEvent.number(new UnsafeBuffer(copy.storedEvents()), 0)).isEqualTo(4);
    }

    @Test
    void aReaderThatCountsEventsItselfLearnsThatAlsoThroughARelay() {
        FeedFetch relayed = request(FeedMode.EVENTS, 3);
        FeedFetch reader = request(FeedMode.EVENTS, 3);

        assertThat(relayed.readPart(sent(wholeIndex(FeedMode.EVENTS), 19))).isTrue();
        assertThat(reader.readPart(sent(relayed, FeedPageDecoder.SCHEMA_VERSION)))
                .isTrue();

        assertThat(reader.hasWholeIndex).isTrue();
    }

    @Test
    void anAnswerOfThisReleaseForAnotherPlaceIsIgnored() {
        assertThat(request(FeedMode.EVENTS, 3)
                        .readPart(sent(wholeIndex(FeedMode.EVENTS), FeedPageDecoder.SCHEMA_VERSION)))
                .isFalse();
    }
}
