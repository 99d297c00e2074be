package io.balsa.soak;

import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.api.NodeStatus;
import io.balsa.api.RoleName;
import io.balsa.journal.ChronicleJournal;
import io.balsa.soak.SoakService.ReadSummary;
import io.balsa.transport.aeron.AeronTransport;
import io.balsa.upgrade.Console;
import java.nio.file.Path;

/** The process of a member. Arguments: its configuration file and the release of its {@link SoakService}. */
final class SoakMember {
    private static final long PLANTED_LOSS = 200;

    private SoakMember() {}

    public static void main(String[] args) {
        long lostCommand = Plant.LOST_COMMAND.isPlanted() ? PLANTED_LOSS : 0;
        ServiceProcess.run(Path.of(args[0]), process -> {
            RaftNode node = process.start(RaftNode.builder(process.config())
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(new SoakService(Integer.parseInt(args[1]), lostCommand).withStateHash()));
            Sampler.start();
            Thread.ofPlatform().start(() -> Console.serve(words -> answer(node, words)));
        });
    }

    private static Object answer(RaftNode node, String[] words) {
        NodeStatus status = node.status();
        return switch (words[0]) {
            case "summary" ->
                Waits.answer(() -> SoakService.PROTOCOL
                                .client(node)
                                .query(new ReadSummary())
                                .join())
                        .result();
            case "lead" ->
                status.role() == RoleName.LEADER
                        || node.transferLeadership(status.nodeId(), Waits.LIMIT)
                                .join()
                                .isDone();
            case "leader" -> status.leaderId();
            case "term" -> status.term();
            case "refused" ->
                node.metrics().values().stream()
                        .filter(metric -> metric.name().equals("balsa.admission.refused")
                                && metric.tags().containsValue(words[1]))
                        .mapToLong(metric -> (long) metric.value())
                        .sum();
            case "has" -> status.membership().find(Integer.parseInt(words[1])) != null;
            case "divergence" -> status.divergence().state();
            default -> throw new IllegalArgumentException(words[0]);
        };
    }
}
