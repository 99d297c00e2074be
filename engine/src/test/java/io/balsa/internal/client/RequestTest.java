package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.internal.client.Request.Event;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class RequestTest {
    @Test
    void anImpossibleTransitionStopsTheSenderAndCallersLearnWhatIsKnown() {
        SenderFixture leader = new SenderFixture(CallsFixture.limits()).openSession(SenderFixture.SESSION);
        leader.queue.submit(1, "x");
        Request request = leader.queue.take().getFirst();
        leader.sender.add(request);
        // As a bug would, this gives the command to a second leader.
        request.onSentHere();

        assertThatIllegalStateException().isThrownBy(leader::send).withMessageContaining("in state HERE");

        CallsFixture.end(leader.queue.calls, leader.queue.nowNs);
        assertThat(leader.queue.outcomes.told).containsExactly("1 unknown CLOSED");
    }

    @Test
    void theDiagramShowsEveryChangeOfStateButTheEnd() throws IOException {
        assertThat(Files.readAllLines(Path.of("../ARCHITECTURE.md")).stream()
                        .map(String::strip)
                        .filter(line -> line.matches("[A-Z_]+ --> .*")))
                .containsExactlyInAnyOrderElementsOf(Stream.of(Event.values())
                        .filter(event -> event.to != null && event != Event.END)
                        .flatMap(event -> event.from.stream().map(from -> from + " --> " + event.to + ": " + event))
                        .toList());
    }
}
