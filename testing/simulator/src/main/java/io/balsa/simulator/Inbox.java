package io.balsa.simulator;

import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.SessionMessage;
import java.util.ArrayList;
import java.util.List;

/** Keeps the messages that the state machine sends to the sessions of one process, whatever is in them. */
final class Inbox implements MessageTaker {
    private final Simulation simulation;
    private final String process;
    private final List<byte[]> messages = new ArrayList<>();

    /** {@code process}: its name in the story. */
    Inbox(Simulation simulation, String process) {
        this.simulation = simulation;
        this.process = process;
    }

    @Override
    public boolean message(SessionMessage message) {
        byte[] copy = new byte[message.length()];
        message.buffer().getBytes(message.offset(), copy);
        messages.add(copy);
        simulation.coverage().exercised(Coverage.Feature.MESSAGE);
        simulation.note("%s hears message %d to session %d", process, message.number(), message.session());
        return true;
    }

    @Override
    public boolean missed() {
        simulation.note("%s hears that it missed messages", process);
        return true;
    }

    List<byte[]> messages() {
        return messages.stream().map(byte[]::clone).toList();
    }
}
