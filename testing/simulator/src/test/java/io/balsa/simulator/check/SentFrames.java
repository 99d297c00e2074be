package io.balsa.simulator.check;

import io.balsa.simulator.Simulation;
import io.balsa.simulator.StepObserver;
import io.balsa.simulator.frame.SentFrame;
import io.balsa.simulator.machine.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;

/** Keeps copies of the frames that a simulation sends, for tests that show them to a checker themselves. */
final class SentFrames {
    private final List<SentFrame> frames = new ArrayList<>();

    SentFrames(Simulation simulation) {
        StepObserver observer = (_, step) -> step.sent().forEach(this::keep);
        simulation.observe(observer);
    }

    private void keep(Message message) {
        byte[] copy = new byte[message.length()];
        message.frame().getBytes(0, copy);
        frames.add(new SentFrame().wrap(new UnsafeBuffer(copy), copy.length));
    }

    SentFrame last(Predicate<SentFrame> test) {
        return frames.reversed().stream().filter(test).findFirst().orElseThrow();
    }
}
