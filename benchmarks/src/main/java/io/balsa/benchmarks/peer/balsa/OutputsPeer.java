package io.balsa.benchmarks.peer.balsa;

import io.balsa.RaftClient;
import io.balsa.api.Command;
import io.balsa.api.Effects;
import io.balsa.api.MessageListener;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import io.balsa.benchmarks.peer.Members;
import io.balsa.benchmarks.peer.Node;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** This engine with a state machine whose commands cause messages or events. Each of those is a copy of its command. */
public final class OutputsPeer extends BalsaPeer {
    public static final String TOPIC = "commands";

    /** A command has its token, the ordinal of its {@link Output}, and their count. */
    public static final int SHORTEST_COMMAND = Long.BYTES + 2 * Integer.BYTES;

    /** A full window of commands with many outputs takes seconds on a cold or busy machine. */
    private static final Duration SUBMIT_TIMEOUT = Duration.ofSeconds(60);

    private static final int OUTPUT_OFFSET = Long.BYTES;
    private static final int COUNT_OFFSET = OUTPUT_OFFSET + Integer.BYTES;

    /** What a command causes. */
    public enum Output {
        MESSAGE,
        BROADCAST,
        EVENT
    }

    @Override
    public String name() {
        return "outputs";
    }

    @Override
    public Node startNode(Spec spec, Members members, int node) {
        return BalsaNode.start(spec, members, node, tape -> new Machine(new BalsaCluster.TapeMachine(tape, true)));
    }

    /** A client with a listener, unless that is null. */
    public static Session connect(Spec spec, Members members, @Nullable MessageListener listener, Replies replies) {
        RaftClient.Builder builder =
                BalsaCluster.client(spec, members.addresses()).submitTimeout(SUBMIT_TIMEOUT);
        return BalsaSession.remote(
                listener == null ? builder : builder.messages(listener), BalsaCluster.profile(spec), replies);
    }

    /** That client, with commands that each cause so many outputs. */
    public static Session causing(Session session, int payload, Output output, int count) {
        UnsafeBuffer command = new UnsafeBuffer(new byte[payload]);
        command.putInt(OUTPUT_OFFSET, output.ordinal());
        command.putInt(COUNT_OFFSET, count);
        return new Causing(session, command);
    }

    private record Causing(Session session, UnsafeBuffer command) implements Session {
        @Override
        public boolean offer(DirectBuffer withToken, int length) {
            command.putLong(0, withToken.getLong(0));
            return session.offer(command, length);
        }

        @Override
        public void poll() {
            session.poll();
        }

        @Override
        public boolean bringsAnswers() {
            return session.bringsAnswers();
        }

        @Override
        public boolean staysAwake() {
            return session.staysAwake();
        }

        @Override
        public void rest() {
            session.rest();
        }

        @Override
        public void close() throws Exception {
            session.close();
        }
    }

    private static final class Machine implements StateMachine {
        private static final Output[] OUTPUTS = Output.values();

        private final StateMachine tape;
        private @Nullable Effects effects;

        Machine(StateMachine tape) {
            this.tape = tape;
        }

        @Override
        public void attach(Effects given) {
            effects = given;
        }

        @Override
        public void apply(Command command, ResultWriter result) {
            tape.apply(command, result);
            Effects attached = Objects.requireNonNull(effects);
            DirectBuffer bytes = command.buffer();
            int offset = command.offset();
            for (int left = bytes.getInt(offset + COUNT_OFFSET); left > 0; left--) {
                switch (OUTPUTS[bytes.getInt(offset + OUTPUT_OFFSET)]) {
                    case MESSAGE -> attached.send(command.session(), bytes, offset, command.length());
                    case BROADCAST -> attached.sendToAllSessions(bytes, offset, command.length());
                    case EVENT -> attached.publish(TOPIC, bytes, offset, command.length());
                }
            }
        }

        @Override
        public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
            tape.query(query, offset, length, result);
        }

        @Override
        public @Nullable StateSnapshot snapshot() {
            return tape.snapshot();
        }

        @Override
        public Runnable restore(InputStream state) throws IOException {
            return tape.restore(state);
        }
    }
}
