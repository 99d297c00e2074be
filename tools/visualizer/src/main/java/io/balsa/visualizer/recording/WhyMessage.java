package io.balsa.visualizer.recording;

import io.balsa.simulator.InFlight;
import io.balsa.simulator.MessageType;
import io.balsa.simulator.Simulation;
import java.util.List;

/** What a message under way is for, and why it says what it says. */
final class WhyMessage {
    private WhyMessage() {}

    static String explain(Scene scene, long id) {
        Simulation simulation = scene.simulation();
        List<InFlight> found = simulation.network().pending(message -> message.id() == id);
        if (found.isEmpty()) {
            return "Message " + id + " is under way no more.";
        }
        InFlight message = found.getFirst();
        String says = say(scene.ballots(), message);
        boolean isCut = message.from() > 0
                && message.to() > 0
                && simulation.network().link(message.from(), message.to()).isCut();
        return says
                + (message.isHeld() ? " It is held until somebody lets it go." : "")
                + (isCut ? " It will be lost: that link is cut." : "");
    }

    private static String say(Ballots ballots, InFlight message) {
        String sender = capital(message.from());
        return switch (message.type()) {
            case PRE_VOTE_REQUEST ->
                sender + " asks for a pre-vote: whether it would get a vote in term " + message.term()
                        + ". It changes no term, so that a node that was cut off disturbs nobody (dissertation §9.6).";
            case VOTE_REQUEST ->
                sender + " asks for a vote in term " + message.term() + ". Its log ends at index " + message.lastIndex()
                        + "; whoever has a newer one refuses (§5.4.1).";
            case PRE_VOTE_REPLY ->
                message.isPositive()
                        ? sender + " would vote for it in term " + message.term()
                                + ". That binds nobody, so it may say so to" + " several."
                        : sender + " would not" + refusal(ballots, message);
            case VOTE_REPLY ->
                message.isPositive()
                        ? sender + " votes for it in term " + message.term() + ", and for nobody else (§5.2)."
                        : sender + " refuses" + refusal(ballots, message);
            case APPEND -> append(sender, message);
            case APPEND_REPLY ->
                message.isPositive()
                        ? sender + " has everything up to index " + message.lastIndex()
                                + " on its disk, equal to the leader's."
                        : sender + " refuses: its log does not agree with the leader's before index "
                                + message.lastIndex() + ", so the leader goes back (§5.3).";
            case READ_INDEX_REQUEST, READ_INDEX_REPLY -> readIndex(sender, message);
            case REQUESTS -> sender + " passes commands of its clients on to the leader.";
            case REPLIES -> sender + " tells what became of commands.";
            case SNAPSHOT_OFFER ->
                sender + " has given back what the other needs, and offers a snapshot of index " + message.lastIndex()
                        + " (§7).";
            case SNAPSHOT_REQUEST -> sender + " asks for the snapshot from byte " + message.firstIndex() + " on.";
            case SNAPSHOT_CHUNK -> sender + " sends a part of its snapshot.";
            default -> sender + " introduces itself, or speaks of something beside the protocol of Raft.";
        };
    }

    private static String readIndex(String sender, InFlight message) {
        if (message.type() == MessageType.READ_INDEX_REQUEST) {
            return sender
                    + " asks the leader how far it must have applied to answer a read. The same message serves as a"
                    + " ping to any member that it has not heard lately.";
        }
        return message.lastIndex() < 0
                ? sender + " answers without an index: it was only pinged, or it does not lead for sure."
                : sender + " answers: apply up to index " + message.lastIndex() + ", then read.";
    }

    private static String append(String sender, InFlight message) {
        String entries = message.firstIndex() == message.lastIndex()
                ? "entry " + message.firstIndex()
                : "entries " + message.firstIndex() + " to " + message.lastIndex();
        return message.hasEntries()
                ? sender + " sends " + entries + " of its log, and says that all up to " + message.commit()
                        + " is committed."
                : sender + " says that it still leads term " + message.term() + ", and that all up to "
                        + message.commit() + " is committed. Whoever hears it does not campaign.";
    }

    private static String refusal(Ballots ballots, InFlight message) {
        String reason = ballots.reasonOf(message);
        return reason.isEmpty() ? "." : ": " + reason;
    }

    private static String capital(int end) {
        return end > 0 ? "Node " + end : "A client";
    }
}
