package io.balsa.internal.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import io.balsa.internal.client.Request.State;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RequestTest {
    @Test
    void anImpossibleTransitionStopsTheSenderAndCallersLearnWhatIsKnown() {
        SenderFixture leader = new SenderFixture(CallsFixture.limits()).openSession(SenderFixture.SESSION);
        leader.queue.submit(1, "x");
        Request request = leader.queue.take().getFirst();
        leader.sender.add(request);
        leader.sender.sendHere((_, _, _) -> true, leader.queue.nowNs);

        // As a bug would, this lets the command be applied under a second number.
        assertThatIllegalStateException()
                .isThrownBy(() -> leader.session.number(request))
                .withMessageContaining("in state HERE");

        CallsFixture.end(leader.queue.calls, leader.queue.nowNs);
        assertThat(leader.queue.outcomes.told).containsExactly("1 unknown CLOSED");
    }

    @ParameterizedTest
    @ValueSource(strings = {"CommandLane", "ReadLane", "OtherLane"})
    void theDiagramOfALaneShowsItsStates(String name) throws IOException, ClassNotFoundException {
        Class<?> lane = Class.forName("io.balsa.internal.client.lane." + name);
        List<String> states = Stream.of(State.class, lane.getSuperclass(), lane)
                .flatMap(type -> Stream.of(type.getDeclaredFields()))
                .filter(field -> field.getType() == State.class)
                .map(field -> field.getName())
                .toList();
        String page = Files.readString(Path.of("../ARCHITECTURE.md"));
        String diagram = page.substring(page.indexOf("**`" + name + "`**")).split("```", -1)[1];

        assertThat(Pattern.compile("\\b[A-Z_]{4,}\\b")
                        .matcher(diagram)
                        .results()
                        .map(MatchResult::group))
                .hasSameElementsAs(states);
        assertThat(states).hasSizeLessThanOrEqualTo(6);
    }
}
