package io.balsa.visualizer.web;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A link shows what its sender saw. */
@Tag("thorough")
class PageLinkTest extends LinkFixture {
    private static final int RUNS = 50;
    private static final int EXTENSIONS = 3;

    private static List<String> viewAt(double seconds) {
        seek(seconds);
        return view();
    }

    static IntStream seeds() {
        return IntStream.rangeClosed(1, RUNS);
    }

    /** Faults and requests, the last of which are still in progress when the text ends. */
    private static String draw(Random random) {
        int nodes = random.nextInt(2, 5);
        StringBuilder run = new StringBuilder("cluster nodes=%d seed=%d delay-ms=%d\nload %dms\n"
                .formatted(nodes, random.nextInt(1, 1000), random.nextInt(1, 40), random.nextInt(300, 2000)));
        for (int action = 1; action <= 3; action++) {
            int node = random.nextInt(1, nodes + 1);
            List<String> actions = List.of(
                    "crash " + node,
                    "crash %d\nrun 300ms\nstart %<d".formatted(node),
                    "isolate " + node,
                    "heal",
                    "hold *>%d\nrun 200ms\nrelease *>%<d".formatted(node),
                    "join %d\nchange %d add=%1$d".formatted(nodes + action, node));
            run.append(
                    "run %dms\n%s\n".formatted(random.nextInt(1, 2000), actions.get(random.nextInt(actions.size()))));
        }
        return run + "run " + random.nextInt(1, 30) + "ms\n";
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void aPageThatHasPlayedAcrossExtensionsEqualsAFreshLoadOfItsLink(int seed) {
        openEndOf(draw(new Random(seed)));
        List<Double> seams = new ArrayList<>();
        for (int extension = 0; extension < EXTENSIONS; extension++) {
            seams.add(playPastTheEnd() + 0.002);
        }
        double pause = seconds("value");
        List<List<String>> seen = seams.stream().map(PageLinkTest::viewAt).toList();
        seek(pause);
        assertThat(browser.text("#error")).isEmpty();
        assertThatTheLinkShowsTheSame();
        assertThat(seams.stream().map(PageLinkTest::viewAt)).containsExactlyElementsOf(seen);
    }

    /** In a scenario, the checkers see each step before the page's recorder does. */
    @Test
    void theFailingStepIsDrawnAndTheStepBeforeShowsNoFailure() {
        openMistake("quorum-off-by-one", "cluster nodes=3\nisolate 1\ncampaign 1\nrun 1s\n");
        click("#to-end");
        assertThatTheLinkShowsTheSame();
        assertThat(browser.text("#error")).contains("MajorityElects");
        assertThat(browser.text(node(1))).contains("leader");
        click("#back");
        assertThat(browser.text("#error")).isEmpty();
        assertThat(browser.text(node(1))).doesNotContain("leader");
    }

    /** In the third step nothing happens, so no event tells it from the second. */
    @Test
    void theLinkOfEachStepOfALessonOpensThatStep() {
        browser.goTo(home() + "#lesson=pre-vote");
        for (int step = 1; step <= 4; step++) {
            browser.choose("#speed", "3");
            awaitText(browser, "#caption-place", step + " of 4");
            awaitText(browser, "#play", "Play");
            String link = browser.address();
            browser.reload();
            awaitRun();
            assertThat(browser.text("#caption-place")).isEqualTo(step + " of 4");
            assertThat(browser.address()).isEqualTo(link);
            click("#caption-next");
        }
    }

    @Test
    void aTimeOrStepThatDoesNotFitItsEventIsIgnored() {
        browser.goTo(home() + "#lesson=pre-vote&event=9");
        awaitRun();
        List<String> seen = view();
        for (String wrong : List.of("time=-1&step=0", "time=99&step=99", "time=x&step=1.5")) {
            browser.goTo("about:blank");
            browser.goTo(home() + "#lesson=pre-vote&event=9&" + wrong);
            awaitRun();
            assertThat(view()).as(wrong).containsExactlyElementsOf(seen);
        }
    }
}
