package io.balsa.visualizer.recording;

import io.balsa.simulator.Simulation;
import io.balsa.simulator.plan.Plan;
import io.balsa.simulator.run.Result;
import io.balsa.simulator.run.Run;
import io.balsa.simulator.script.Scenario;
import io.balsa.simulator.script.Spectator;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.ObjIntConsumer;

/**
 * Plays a run and records it. A run is a text: a scenario, or a plan of the simulator. Equal texts give equal films, so a text with
 * more lines gives a film that begins with the same events. A longer time in its last line does not: the end of a line may be an event.
 */
public final class Film {
    /** More than minutes of a busy cluster; a browser still holds them. */
    private static final int MOST_EVENTS = 200_000;

    private static final String PLAN = "seed=";
    /** What is done to a cluster and changes no node at once: the story would not say why things go on as they do. */
    private static final Set<String> TOLD = Set.of(
            "cut",
            "isolate",
            "partition",
            "heal",
            "hold",
            "release",
            "drop",
            "deliver",
            "duplicate",
            "change",
            "add-learner",
            "promote",
            "transfer",
            "readmit",
            "load",
            "fill",
            "empty",
            "stall",
            "slow",
            "slow-reads",
            "fail",
            "failed-sync",
            "corrupt",
            "lose-sector",
            "misdirect-sector",
            "take-snapshot",
            "damage-snapshot",
            "damage-snapshots",
            "delete-snapshots",
            "scrub",
            "run-out-of-space",
            "free-space",
            "diverge",
            "backup",
            "restore",
            "skew",
            "leap",
            "jump",
            "drift");

    private static final String PLACE = "line";

    private final List<String> lines = new ArrayList<>();
    private final Reel reel;
    private final Recorder recorder;
    private String error = "";
    /** Whether the error is about the text of the run. A violation is not. */
    private boolean isRefused;

    private int eventsBefore;

    private Film(ObjIntConsumer<Scene> onlooker, int mostEvents) {
        reel = new Reel(mostEvents);
        recorder = new Recorder(onlooker, reel);
    }

    /**
     * The film of a run as a JSON object: its lines, its events, the number of the first of them, how long it is, and what ended it
     * early. Of a plan that has too many events the last are there.
     *
     * @param from number of the first event that is wanted, from 0
     */
    public static String of(String run, int from) {
        return of(run, from, MOST_EVENTS);
    }

    static String of(String run, int from, int mostEvents) {
        return of(run, from, mostEvents, (_, _) -> {});
    }

    /** @param onlooker is shown each event, with its number */
    static String of(String run, int from, int mostEvents, ObjIntConsumer<Scene> onlooker) {
        Film film = new Film(onlooker, mostEvents);
        film.play(run);
        return film.toJson(from);
    }

    /**
     * Answers a question about a moment of a run.
     *
     * @param run   the text of the run
     * @param event number of the event after which it is asked, from 0, also where a film lacks the first ones
     * @param what  {@code node 3}, {@code entry 3 17} of node and index, or {@code message 34}
     * @return a sentence or two
     * @throws IllegalArgumentException when that is no question
     */
    public static String why(String run, int event, String what) {
        Question question = new Question(event, what);
        new Film(question::look, MOST_EVENTS).play(run);
        String answer = question.answer();
        return answer.substring(0, 1).toUpperCase(Locale.ROOT) + answer.substring(1);
    }

    private void play(String run) {
        try {
            if (run.stripLeading().startsWith(PLAN)) {
                playPlan(run.strip());
            } else {
                Scenario.play(PLACE, run, new Audience());
            }
            recorder.flush();
            if (reel.count() == 0) {
                error = "there is nothing to see: a run begins with the command cluster, or is a plan";
            }
        } catch (FilmTooLongException | IllegalArgumentException | AssertionError e) {
            error = String.valueOf(e.getMessage());
            isRefused = e instanceof IllegalArgumentException;
        }
    }

    private void playPlan(String text) {
        Plan plan = Plan.parse(text);
        plan.check();
        reel.keepEnd();
        Result result = Run.told(plan, false, line -> {}, recorder::begin);
        if (result.failure() != null) {
            String reason = result.failure().text();
            error = reason.startsWith(result.failure().kind())
                    ? reason
                    : result.failure().kind() + ": " + reason;
        }
    }

    private final class Audience implements Spectator {
        @Override
        public void onCluster(Simulation simulation) {
            recorder.begin(simulation);
        }

        @Override
        public void onLine(int number, String text, long fromNs, long toNs, List<String> printed) {
            if (TOLD.contains(text.split(" ")[0])) {
                recorder.say("--- " + text);
            }
            recorder.onCommand(text, fromNs == toNs ? printed : List.of());
            int firstEvent = eventsBefore;
            eventsBefore = reel.count();
            lines.add(Json.object()
                    .put("line", number)
                    .put("event", firstEvent)
                    .put("text", text)
                    .put("from", Json.seconds(recorder.beganNs() + fromNs))
                    .put("to", Json.seconds(recorder.beganNs() + toNs))
                    .set("said", Json.array(printed))
                    .toString());
        }
    }

    private String toJson(int from) {
        List<String> events = reel.events();
        List<String> wanted = events.subList(Math.clamp(from, 0, events.size()), events.size());
        return Json.object()
                .putRawValue("lines", Json.lines(lines))
                .putRawValue("events", Json.lines(wanted))
                .put("first", reel.first())
                .put("end", Json.seconds(recorder.nowNs()))
                .put("isRefused", isRefused)
                .put("error", error)
                .toString();
    }
}
