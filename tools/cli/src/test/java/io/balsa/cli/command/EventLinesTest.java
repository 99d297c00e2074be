package io.balsa.cli.command;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.CommandFeed;
import io.balsa.api.CommandFeed.Checkpoint;
import io.balsa.api.StateMachine.SessionEnd;
import io.balsa.api.TimeReset;
import java.util.ArrayList;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class EventLinesTest {
    @Test
    void eachEventIsOneLineOfTextOrJson() {
        List<EventLines.Line> lines = new ArrayList<>();
        EventLines handler = new EventLines(command -> {}, lines::add, _ -> null);

        handler.onTimer(7, 1, 0);
        handler.onSessionOpened(8, null, 2, 0);
        handler.onSessionEnded(8, SessionEnd.EXPIRED, 3, 0);
        handler.onTimeReset(new TimeReset(4, 5_000, 1_000, true));

        assertThat(lines)
                .map(EventLines.Line::text)
                .containsExactly(
                        "1 1970-01-01T00:00:00Z event=timer timer=7\n",
                        "2 1970-01-01T00:00:00Z event=session-opened session=8\n",
                        "3 1970-01-01T00:00:00Z event=session-ended session=8 reason=\"expired\"\n",
                        "4 1970-01-01T00:00:01Z event=time-reset from=5000 keepDeadlines=true\n");
        assertThat(lines.get(1).json(new Checkpoint(2, 1, 0, 0, 3))).isEqualTo("""
            {"index":2,"time":0,"checkpoint":"2-1-0-0-3","event":"session-opened","session":8,"owner":null}
            """);
    }

    @Test
    void aTopicAndItsBytesCannotBreakTheLine() {
        List<String> lines = new ArrayList<>();
        EventLines handler = new EventLines(
                command -> {},
                line -> lines.addAll(List.of(line.text(), line.json(null))),
                event -> event.index() == 2 ? "{\"a\":1}" : null);
        DirectBuffer bytes = new UnsafeBuffer(new byte[] {'x', 'a', '\n', 0x1B, 'x'});

        handler.onEvent(new Published("\"\n\u001b", 1, 0, bytes, 1, 3));
        handler.onEvent(new Published("t", 2, 0, bytes, 0, 1));

        assertThat(String.join("", lines)).isEqualTo("""
            1 1970-01-01T00:00:00Z event=published topic="\\u0022\\u000a\\u001b" a\\x0a\\x1b
            {"index":1,"time":0,"event":"published","topic":"\\u0022\\u000a\\u001b","data":"YQob"}
            2 1970-01-01T00:00:00Z event=published topic="t" {"a":1}
            {"index":2,"time":0,"event":"published","topic":"t","data":"eA==","value":{"a":1}}
            """);
    }

    private record Published(String topic, long index, long clusterTimeMs, DirectBuffer buffer, int offset, int length)
            implements CommandFeed.Event {}
}
