package io.balsa.visualizer.recording;

import io.balsa.config.Spelling;
import io.balsa.simulator.Simulation;
import java.util.Set;

/** A question about a moment of a run, answered when a film comes to that moment. */
final class Question {
    private static final Set<String> ABOUT = Set.of("node", "entry", "message");

    private final int event;
    private final String about;
    private final long[] numbers;
    private String answer = "The run ends before that moment.";

    /** @throws IllegalArgumentException when nobody can answer it; the message says what could be asked */
    Question(int event, String what) {
        String[] words = what.strip().split(" +");
        this.event = event;
        about = words[0];
        if (!ABOUT.contains(about)) {
            throw new IllegalArgumentException("cannot ask about '" + about + "'; " + Spelling.advice(about, ABOUT));
        }
        int needed = about.equals("entry") ? 2 : 1;
        if (words.length != needed + 1) {
            throw new IllegalArgumentException("write 'node 3', 'entry 3 17' or 'message 34', not '" + what + "'");
        }
        numbers = new long[needed];
        for (int i = 0; i < needed; i++) {
            numbers[i] = Long.parseLong(words[i + 1]);
        }
    }

    /** An event of that number was recorded, and nothing has happened after it. */
    void look(Scene scene, int number) {
        if (number == event) {
            answer = answerNow(scene);
        }
    }

    private String answerNow(Scene scene) {
        Simulation simulation = scene.simulation();
        return switch (about) {
            case "node" -> WhyNode.explain(scene, simulation.node((int) numbers[0]));
            case "entry" -> WhyEntry.explain(scene, simulation.node((int) numbers[0]), numbers[1]);
            default -> WhyMessage.explain(scene, numbers[0]);
        };
    }

    String answer() {
        return answer;
    }
}
