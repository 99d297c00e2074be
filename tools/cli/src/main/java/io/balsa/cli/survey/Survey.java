package io.balsa.cli.survey;

import io.balsa.api.Member;
import io.balsa.config.BalsaConfig;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Asks every member of a cluster how it stands, on its Raft port. One thread. */
public final class Survey {

    private static final int HEARTBEATS_BETWEEN_LOOKS = 3;

    private final String cluster;
    /** The addresses in the files, with the ids of their members. */
    private final Map<InetSocketAddress, Integer> entries = new LinkedHashMap<>();

    private final IntFunction<String> disks;
    /** Between two looks. A member lags if it lacks what was committed before, and is alive if it was heard since. */
    private final long pauseMs;

    private final RaftPorts ports;

    private final Map<Integer, NodeInfo> lastWords = new HashMap<>();
    /** What came of the last question to each. */
    private final Map<InetSocketAddress, Inquiry> inquiries = new ConcurrentHashMap<>();

    /**
     * Asks nobody yet.
     *
     * @param nodes configurations of its members; one member that answers is enough, because it names the others
     * @param disks what is wrong with the disk of a silent member, by id; empty for nothing, or where it is not known
     */
    public Survey(List<BalsaConfig> nodes, IntFunction<String> disks, RaftPorts ports) {
        BalsaConfig first = nodes.getFirst();
        long heartbeatMs = TimeUnit.NANOSECONDS.toMillis(first.raft().heartbeatIntervalNs());
        this.pauseMs = Math.max(Diagnosis.PAUSE_MS, HEARTBEATS_BETWEEN_LOOKS * heartbeatMs);
        this.cluster = first.cluster().name();
        this.disks = disks;
        this.ports = ports;
        for (BalsaConfig config : nodes) {
            for (Member member : config.cluster().initialMembers().all()) {
                entries.put(RaftPorts.unresolved(member.address()), member.id());
            }
        }
    }

    /**
     * Compares this machine's clock with those of the members that answered {@link #take}.
     *
     * @return by how many milliseconds each is ahead at least, by id; below 0 for one that is behind
     */
    public Map<Integer, Long> clocks() {
        Map<Integer, Long> ahead = new TreeMap<>();
        lastWords.forEach((id, info) -> ahead.put(id, info.clockAheadMs()));
        return ahead;
    }

    /** What the members that answered {@link #take} say of the cluster time, in milliseconds; 0 unless it is ahead of the clocks. */
    public long clusterTimeAheadMs() {
        return lastWords.values().stream()
                .mapToLong(ClockNotes::clusterTimeAheadMs)
                .max()
                .orElse(0);
    }

    /** Takes a second or two at most, more only when given members do not answer. @return null when none does */
    public @Nullable ClusterReport take() {
        inquiries.clear();
        // A closed UDP port costs a whole timeout, so those must not add up.
        inParallel(entries.keySet(), entry -> Optional.ofNullable(ask(entry)));
        Map<Integer, InetSocketAddress> answered = new HashMap<>();
        List<NodeInfo> answers = new ArrayList<>();
        for (InetSocketAddress entry : entries.keySet()) {
            NodeInfo info = answerAt(entry);
            if (info != null) {
                answered.put((int) info.number("node_id"), entry);
                answers.add(info);
            }
        }
        // One without a leader may know nobody else: it is new, or lost its data.
        List<NodeInfo> current = answers.stream()
                .filter(info -> !Histories.isReplaced(info, answers))
                .toList();
        return current.stream()
                .max(Comparator.comparing((NodeInfo info) -> info.leaderId() != 0)
                        .thenComparingInt(info -> Place.of(info, answered).size()))
                .map(best -> report(withNewLearners(best, current, answered), answered))
                .map(report -> report.with(new Histories(latestAnswers())))
                .orElse(null);
    }

    /** Also those of nodes that the files name, and the cluster does not. */
    private List<NodeInfo> latestAnswers() {
        return inquiries.keySet().stream()
                .map(this::answerAt)
                .filter(Objects::nonNull)
                .toList();
    }

    /** A learner does not name itself until it has the entry that adds it, and no leader may be left to name it. */
    private static List<Place> withNewLearners(
            NodeInfo best, List<NodeInfo> answers, Map<Integer, InetSocketAddress> answered) {
        List<Place> members = new ArrayList<>(Place.of(best, answered));
        for (NodeInfo info : answers) {
            int id = (int) info.number("node_id");
            if (LearnerReport.isIn(info) && members.stream().noneMatch(member -> member.id() == id)) {
                InetSocketAddress address = Objects.requireNonNull(answered.get(id));
                members.add(new Place(id, RaftPorts.textOf(address), address));
            }
        }
        return members;
    }

    /** Why nobody answered the last {@link #take}, as far as it can be seen from here: a line for each address. */
    public List<String> whySilent() {
        return entries.entrySet().stream()
                .map(entry -> {
                    String found = foundAt(entry.getKey());
                    return RaftPorts.textOf(entry.getKey()) + ": "
                            + withDisk(entry.getValue(), found.isEmpty() ? "no answer" : found);
                })
                .toList();
    }

    private ClusterReport report(List<Place> known, Map<Integer, InetSocketAddress> places) {
        Map<Integer, NodeInfo> before = askAll(known);
        Diagnosis early = new Diagnosis(known, before, before, member -> endOf(member, before));
        NodeInfo leader = early.leader();
        // Who was asked first may be cut off, and know other members than the leader does.
        List<Place> members = leader == null ? known : Place.of(leader, places);
        if (leader != null) {
            // A file may still name a member that was replaced. Later looks need not wait for it.
            entries.entrySet()
                    .removeIf(entry -> answerAt(entry.getKey()) == null
                            && members.stream().noneMatch(member -> member.id() == entry.getValue()));
        }
        if (members.equals(known) && !early.hasLag() && !early.hasSuspect()) {
            return early.report();
        }
        pause();
        Map<Integer, NodeInfo> answers = askAll(members);
        return new Diagnosis(members, before, answers, member -> endOf(member, answers), pauseMs).report();
    }

    private void pause() {
        try {
            Thread.sleep(pauseMs);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Why a member may have ended; empty when nobody knows. */
    private String endOf(Place member, Map<Integer, NodeInfo> answers) {
        String found = foundAt(member.raftPort());
        if (Diagnosis.isRunning(found)) {
            return found;
        }
        if (found.isEmpty()) {
            // Without a leader that misses it too, a closed port may only mean that it listens elsewhere.
            found = answers.values().stream().anyMatch(NodeInfo::isLeader) ? Diagnosis.IS_DOWN : Diagnosis.LOOK_THERE;
        }
        return withDisk(member.id(), found);
    }

    /** What is at a member's address instead of it; empty when nothing answers there. */
    private String foundAt(InetSocketAddress address) {
        Inquiry inquiry = inquiries.get(address);
        if (inquiry == null) {
            return "";
        }
        String at = RaftPorts.textOf(address);
        NodeInfo info = inquiry.info();
        if (info != null) {
            String other = info.isOf(cluster) ? "" : " of the cluster " + info.text("cluster_name");
            return "node " + info.number("node_id") + other + " answers at " + at + " instead";
        }
        return switch (inquiry.outcome()) {
            case REFUSED -> Diagnosis.REFUSED + inquiry.refusal();
            case FOREIGN -> "a program answers at " + at + ", but " + inquiry.refusal();
            default -> "";
        };
    }

    /** Adds what is known of the member's disk. */
    private String withDisk(int id, String reason) {
        String disk = disks.apply(id);
        NodeInfo last = lastWords.get(id);
        if (disk.isEmpty() && last != null) {
            disk = Diagnosis.lastShortage(last);
        }
        return reason.isEmpty() || disk.isEmpty() ? reason + disk : reason + "; " + disk;
    }

    private @Nullable NodeInfo ask(InetSocketAddress address) {
        inquiries.put(address, ports.ask(address));
        return answerAt(address);
    }

    /** The last answer there, if it came from this cluster. */
    private @Nullable NodeInfo answerAt(InetSocketAddress address) {
        Inquiry inquiry = inquiries.get(address);
        NodeInfo info = inquiry == null ? null : inquiry.info();
        return info != null && info.isOf(cluster) ? info : null;
    }

    private Map<Integer, NodeInfo> askAll(List<Place> members) {
        List<Optional<NodeInfo>> replies = inParallel(members, member -> Optional.ofNullable(ask(member.raftPort())));
        Map<Integer, NodeInfo> answers = new HashMap<>();
        for (int i = 0; i < members.size(); i++) {
            int id = members.get(i).id();
            // Another node may have got the port of one that is gone.
            replies.get(i).filter(info -> info.number("node_id") == id).ifPresent(info -> answers.put(id, info));
        }
        lastWords.putAll(answers);
        return Map.copyOf(answers);
    }

    /** The results in the order of the questions. If one fails, its exception is thrown once all have ended. */
    static <Q, A> List<A> inParallel(Collection<Q> questions, Function<Q, A> ask) {
        List<CompletableFuture<A>> answers = questions.stream()
                .map(question -> CompletableFuture.supplyAsync(() -> ask.apply(question), Thread::startVirtualThread))
                .toList();
        try {
            CompletableFuture.allOf(answers.toArray(CompletableFuture<?>[]::new))
                    .join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
        return answers.stream().map(CompletableFuture::join).toList();
    }
}
