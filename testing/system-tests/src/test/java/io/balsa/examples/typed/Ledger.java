package io.balsa.examples.typed;

import io.balsa.RaftNode;
import io.balsa.api.Command;
import io.balsa.config.BalsaConfig;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.typed.Protocol;
import io.balsa.typed.TypedStateMachine;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BiFunction;
import java.util.stream.IntStream;

/** A state machine for tests on real nodes. A command is a number, and its result reveals nothing about the state. */
final class Ledger<S> extends TypedStateMachine<Long, Long, String, S> {
    private final BiFunction<S, Long, S> next;

    Ledger(String codec, Class<S> type, S initial, BiFunction<S, Long, S> next) {
        super(protocol(codec), type, initial);
        this.next = next;
    }

    static Protocol<Long, Long, String> protocol(String codec) {
        return codec.equals("json")
                ? Protocol.of(Long.class, Long.class, String.class)
                : Protocol.binary(Long.class, Long.class, String.class);
    }

    RaftNode start(int id, List<Integer> ports, Path directory) {
        List<String> members = IntStream.range(0, ports.size())
                .mapToObj(i -> "{ id = %d, address = \"127.0.0.1:%d\" }".formatted(i + 1, ports.get(i)))
                .toList();
        String text = """
            balsa.cluster { name = ledger, members = %s }
            balsa.node.id = %d
            balsa.journal.directory = "%s"
            """.formatted(members, id, directory.resolve("node-" + id));
        return RaftNode.builder(BalsaConfig.parse(text, "test"))
                .journal(ChronicleJournal::open)
                .transport(AeronTransport::open)
                .stateMachine(this)
                .start();
    }

    @Override
    protected String apply(Long number, Command entry) {
        state = next.apply(state, number);
        return "ok";
    }

    @Override
    protected String query(Long ignored) {
        return state.toString();
    }
}
