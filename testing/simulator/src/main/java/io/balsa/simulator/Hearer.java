package io.balsa.simulator;

import io.balsa.internal.client.MessageTaker;
import io.balsa.internal.client.SessionMessage;
import io.balsa.simulator.machine.Chance;
import java.nio.ByteOrder;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;

/**
 * Who hears the messages of the state machine in one process. Now and then there is no room, by chance. Each message names its session and its
 * number, as the state machine counts them. A broadcast has such a pair for each recipient.
 *
 * @hidden Internal, not part of the API.
 */
public final class Hearer implements MessageTaker {
    /** Bytes of a message. */
    public static final int LENGTH = 2 * Long.BYTES;

    /** In place of a session: a broadcast. The number is that of the pairs which follow. */
    public static final long BROADCAST = -1;

    /** One of so many is refused, and fewer in a burst, which would otherwise take very many round trips. */
    private static final int ROOM = 12;

    private final Simulation simulation;
    private final Caller caller;
    private final String process;
    private final Chance chance;
    /** The id by which the state machine knows the session, after the process has resumed its own; 0 for none. */
    private LongSupplier publicSession = () -> 0;

    private long resumedSession;
    private HeardMessage last = HeardMessage.NONE;
    private HeardMessage arriving = HeardMessage.NONE;

    /** Of the last message, as the engine has numbered it. */
    private long resumePoint;

    private long arrivingPoint;

    /** The nodes that its process has used while it learned of the gap after the last message. */
    private final Set<Integer> gapNodes = new TreeSet<>();

    private long stalledUntilNs = Long.MIN_VALUE;
    private long heardAtNs;
    private int streak;
    private boolean hasMissed;
    private boolean isResuming;

    /** {@code process}: its name in reports. */
    Hearer(Simulation simulation, Caller caller, String process, Chance chance) {
        this.caller = caller;
        this.simulation = simulation;
        this.process = process;
        this.chance = chance;
    }

    /** What a process stores in order to resume that session; 0 if it has heard no message to it. */
    long resumePointOf(long session) {
        return last.session() == session ? resumePoint : 0;
    }

    /** Its process resumes a session after the last message that an earlier one has heard. */
    void resume(long resumed, Hearer earlier) {
        resumedSession = resumed;
        resumePoint = earlier.resumePointOf(resumed);
        last = resumePoint == 0 ? HeardMessage.NONE : earlier.last;
        isResuming = true;
    }

    void followSession(LongSupplier publicId) {
        publicSession = publicId;
    }

    /** Writes a message. */
    public static void write(MutableDirectBuffer into, long session, long number) {
        into.putLong(0, session, ByteOrder.LITTLE_ENDIAN);
        into.putLong(Long.BYTES, number, ByteOrder.LITTLE_ENDIAN);
    }

    /** The offset of the pair for a recipient, who has one of two ids. The head of a broadcast if it has none. */
    static int find(DirectBuffer message, int offset, long id, long otherId) {
        long pairs = sessionOf(message, offset) == BROADCAST ? numberOf(message, offset) : 0;
        int found = offset;
        for (int at = offset + LENGTH; at <= offset + pairs * LENGTH; at += LENGTH) {
            if (sessionOf(message, at) == id) {
                return at;
            }
            found = sessionOf(message, at) == otherId ? at : found;
        }
        return found;
    }

    static long sessionOf(DirectBuffer message, int offset) {
        return message.getLong(offset, ByteOrder.LITTLE_ENDIAN);
    }

    static long numberOf(DirectBuffer message, int offset) {
        return message.getLong(offset + Long.BYTES, ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public boolean message(SessionMessage message) {
        streak = heardAtNs == simulation.nowNs() ? streak + 1 : 1;
        heardAtNs = simulation.nowNs();
        if (!hasRoom() || chance.below(ROOM * streak) == 0) {
            return false;
        }
        int at = find(message.buffer(), message.offset(), message.session(), resumedSession);
        if (sessionOf(message.buffer(), at) == BROADCAST) {
            at = find(message.buffer(), message.offset(), message.session(), publicSession.getAsLong());
        }
        long toSession = sessionOf(message.buffer(), at);
        long toNumber = numberOf(message.buffer(), at);
        simulation.note("%s hears message %d to session %d", process, toNumber, toSession);
        simulation.coverage().exercised(Coverage.Feature.MESSAGE);
        arriving = new HeardMessage(
                toSession, toNumber, message.index(), caller.sourcesSince(0).heard());
        arrivingPoint = message.number();
        simulation.observers().onMessage(this, toSession, toNumber);
        last = arriving;
        resumePoint = message.number();
        hasMissed = false;
        gapNodes.clear();
        isResuming = false;
        return true;
    }

    @Override
    public boolean hasRoom() {
        return simulation.nowNs() >= stalledUntilNs;
    }

    void stallUntil(long timeNs) {
        stalledUntilNs = Math.max(stalledUntilNs, timeNs);
    }

    @Override
    public boolean missed() {
        gapNodes.add(caller instanceof RemoteProcess remote ? remote.dialedNode() : caller.nodeId());
        if (chance.below(ROOM) == 0) {
            return false;
        }
        simulation.note("%s hears that it missed messages", process);
        hasMissed = true;
        return true;
    }

    @Override
    public boolean evicted(long evicted) {
        simulation.note("%s hears that session %d was evicted", process, evicted);
        simulation.observers().onEvictionHeard(caller.sourcesSince(0), evicted);
        return true;
    }

    /** Session of the last message; 0 for none. */
    public long session() {
        return last.session();
    }

    /** Number of the last message. */
    public long number() {
        return last.number();
    }

    /** It has session 0 if there was none. */
    public HeardMessage last() {
        return last;
    }

    /** During {@link NodeObserver#onMessage}. */
    public HeardMessage arriving() {
        return arriving;
    }

    /** Whether its last message is one that an earlier process has heard. */
    public boolean isResuming() {
        return isResuming;
    }

    /**
     * During {@link NodeObserver#onMessage}: whether a recovery may lie between the last message and this one of the same session. Only then do
     * the engine's numbers advance more than those of the state machine.
     *
     * @hidden Internal, not part of the API.
     */
    public boolean hasCrossedRecovery() {
        return arrivingPoint - resumePoint != arriving.number() - last.number()
                || !arriving.histories().equals(last.histories());
    }

    /**
     * The runs of nodes that can have reported that message as missed, since the last one that it heard.
     *
     * @hidden Internal, not part of the API.
     */
    public Stream<ComputedMessages> sourcesOfGap(long session, long number) {
        return gapNodes.stream().flatMap(node -> simulation.hearing.runsOf(node, session, number));
    }

    /** @hidden Internal, not part of the API. */
    public boolean isRemote() {
        return caller instanceof RemoteProcess;
    }

    /** Whether it was told of a gap behind the last message. */
    public boolean hasMissed() {
        return hasMissed;
    }

    @Override
    public String toString() {
        return process;
    }
}
