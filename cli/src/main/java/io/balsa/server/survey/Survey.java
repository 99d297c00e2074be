package io.balsa.server.survey;

import io.balsa.api.Member;
import io.balsa.config.BalsaConfig;
import io.balsa.server.client.ClientTls;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Asks every member of a cluster how it stands, on its Redis port or on its Raft port. One thread. */
public final class Survey {
    private static final Duration PATIENCE = Duration.ofSeconds(2);
    private static final int HEARTBEATS_BETWEEN_LOOKS = 3;

    private final String cluster;
    private final Map<Integer, InetSocketAddress> given;
    private final Set<InetSocketAddress> entries;
    private final IntFunction<String> disks;
    /** Between two looks. A member lags if it lacks what was committed before, and is alive if it was heard since. */
    private final long pauseMs;

    private ClientTls tls = ClientTls.OFF;
    /** Null to ask on the Redis ports. */
    private @Nullable RaftPorts raftPorts;

    private final Map<Integer, NodeInfo> lastWords = new HashMap<>();
    /** What came of the last question to each. */
    private final Map<InetSocketAddress, Inquiry> inquiries = new ConcurrentHashMap<>();

    /**
     * Asks nobody yet.
     *
     * @param cluster name of it; nodes of another that answer at these addresses are passed over
     * @param members where clients reach some of them, by id; one that answers is enough, because it names the others
     * @param others  where else a member may answer
     */
    public Survey(String cluster, Map<Integer, InetSocketAddress> members, Collection<InetSocketAddress> others) {
        this(cluster, members, others, id -> "");
    }

    /**
     * The same, by one who sees disks of members.
     *
     * @param disks what is wrong with the disk of a silent member, by id; empty for nothing, or where it is not known
     */
    public Survey(
            String cluster,
            Map<Integer, InetSocketAddress> members,
            Collection<InetSocketAddress> others,
            IntFunction<String> disks) {
        this(cluster, members, others, disks, 0);
    }

    private Survey(
            String cluster,
            Map<Integer, InetSocketAddress> members,
            Collection<InetSocketAddress> others,
            IntFunction<String> disks,
            long heartbeatMs) {
        this.pauseMs = Math.max(Diagnosis.PAUSE_MS, HEARTBEATS_BETWEEN_LOOKS * heartbeatMs);
        this.disks = disks;
        this.cluster = cluster;
        this.given = Map.copyOf(members);
        this.entries = new LinkedHashSet<>(members.values());
        entries.addAll(others);
    }

    /**
     * Of the cluster of some nodes.
     *
     * @param nodes configurations of its members; one that answers is enough, because it names the others
     * @param disks what is wrong with the disk of a silent member, by id; empty for nothing, or where it is not known
     */
    public static Survey of(List<BalsaConfig> nodes, IntFunction<String> disks) {
        Map<Integer, InetSocketAddress> own = new LinkedHashMap<>();
        Set<InetSocketAddress> others = new LinkedHashSet<>();
        for (BalsaConfig config : nodes) {
            RedisSettings server = RedisSettings.of(config);
            if (server.port() == 0) {
                continue;
            }
            own.put(config.cluster().nodeId(), clientsOf(server));
            // On machines of their own all members usually have the same port.
            for (Member member : config.cluster().initialMembers().all()) {
                others.add(new InetSocketAddress(Place.hostOf(member.address()), server.port()));
            }
        }
        BalsaConfig first = nodes.getFirst();
        long heartbeatMs = TimeUnit.NANOSECONDS.toMillis(first.raft().heartbeatIntervalNs());
        return new Survey(first.cluster().name(), own, others, disks, heartbeatMs);
    }

    /** As {@link #of}, over the Raft ports, which every node has. */
    public static Survey of(List<BalsaConfig> nodes, IntFunction<String> disks, RaftPorts ports) {
        Map<Integer, InetSocketAddress> members = new LinkedHashMap<>();
        Set<InetSocketAddress> all = new LinkedHashSet<>();
        for (BalsaConfig config : nodes) {
            for (Member member : config.cluster().initialMembers().all()) {
                members.put(member.id(), RaftPorts.unresolved(member.address()));
                all.add(RaftPorts.unresolved(member.address()));
            }
        }
        BalsaConfig first = nodes.getFirst();
        long heartbeatMs = TimeUnit.NANOSECONDS.toMillis(first.raft().heartbeatIntervalNs());
        Survey survey = new Survey(first.cluster().name(), members, all, disks, heartbeatMs);
        survey.raftPorts = ports;
        return survey;
    }

    /** Connects this way from now on, instead of in plain text. */
    public Survey over(ClientTls wanted) {
        tls = wanted;
        return this;
    }

    /** Where a node is reached from its own machine. */
    public static InetSocketAddress clientsOf(RedisSettings server) {
        InetSocketAddress address = new InetSocketAddress(server.address(), server.port());
        boolean isAny = address.getAddress() != null && address.getAddress().isAnyLocalAddress();
        return isAny ? new InetSocketAddress(InetAddress.getLoopbackAddress(), address.getPort()) : address;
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
        NodeInfo leader = Diagnosis.leaderOf(lastWords);
        return lastWords.values().stream()
                .mapToLong(member -> ClockNotes.clusterTimeAheadMs(member, leader))
                .max()
                .orElse(0);
    }

    /** Takes a second or two at most, more only when given members do not answer. @return null when none does */
    public @Nullable ClusterReport take() {
        Found found = find();
        return found.members.isEmpty() ? null : report(found.members, found.places);
    }

    /** Why the node of a given file did not answer the last {@link #take}, as far as it can be seen from here. */
    public String whySilent(int id) {
        InetSocketAddress clients = given.get(id);
        if (clients == null) {
            return withDisk(id, "its file sets balsa.server.port = 0, so its port is not known");
        }
        Place place = new Place(id, "", clients);
        String found = foundAt(place);
        return withDisk(id, found.isEmpty() ? "nothing listens at " + place.shownClients() : found);
    }

    /** As {@link #whySilent(int)}, with a line for each Raft port that was asked. */
    public List<String> whyPortsAreSilent() {
        Map<InetSocketAddress, Integer> ids = new HashMap<>();
        given.forEach((id, address) -> ids.put(address, id));
        return entries.stream()
                .map(entry -> {
                    int id = ids.getOrDefault(entry, 0);
                    String found = foundAt(new Place(id, "", entry));
                    return RaftPorts.textOf(entry) + ": " + withDisk(id, found.isEmpty() ? "no answer" : found);
                })
                .toList();
    }

    /**
     * Who is a member.
     *
     * @param members none when nobody answers
     * @param places  where clients reach some of them, by id
     */
    private record Found(List<Place> members, Map<Integer, InetSocketAddress> places) {}

    private Found find() {
        Map<Integer, InetSocketAddress> answered = new HashMap<>();
        List<Place> best = List.of();
        boolean isLed = false;
        if (raftPorts != null) {
            // A closed UDP port costs a whole timeout, so those must not add up.
            inParallel(entries, entry -> Optional.ofNullable(ask(entry)));
        }
        for (InetSocketAddress entry : entries) {
            NodeInfo info = raftPorts == null ? ask(entry) : answerAt(entry);
            if (info == null) {
                continue;
            }
            answered.put((int) info.number("node_id"), entry);
            List<Place> known = placed(Place.of(info, entry), Map.of());
            boolean knowsLeader = info.leaderId() != 0;
            // One without a leader may know nobody else: it is new, or lost its data.
            if (knowsLeader && !isLed || knowsLeader == isLed && reachable(known) > reachable(best)) {
                best = known;
                isLed = knowsLeader;
            }
            if (isLed && reachable(placed(best, answered)) == best.size()) {
                break;
            }
        }
        Map<Integer, InetSocketAddress> places = new HashMap<>(raftPorts == null ? given : Map.of());
        places.putAll(answered);
        return new Found(placed(best, places), places);
    }

    private static long reachable(List<Place> members) {
        return members.stream().filter(member -> member.clients() != null).count();
    }

    /** Members that never reached a leader told nobody where their clients are. */
    private List<Place> placed(List<Place> members, Map<Integer, InetSocketAddress> places) {
        return members.stream()
                .map(member -> raftPorts == null
                        ? member.orAt(places.get(member.id()))
                        : member.atRaftPort(places.get(member.id())))
                .toList();
    }

    private ClusterReport report(List<Place> known, Map<Integer, InetSocketAddress> places) {
        Map<Integer, NodeInfo> before = askAll(known);
        Diagnosis early = new Diagnosis(known, before, before, member -> endOf(member, before));
        NodeInfo leader = early.leader();
        // Who was asked first may be cut off, and know other members than the leader does.
        List<Place> members = leader == null ? known : placed(Place.of(leader, null), places);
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
        String found = foundAt(member);
        if (Diagnosis.isRunning(found)) {
            return found;
        }
        if (found.isEmpty() && member.clients() != null) {
            // Without a leader that misses it too, a closed port may only mean that it listens elsewhere.
            found = answers.values().stream().anyMatch(NodeInfo::isLeader) ? Diagnosis.IS_DOWN : Diagnosis.LOOK_THERE;
        }
        return withDisk(member.id(), found);
    }

    /** What is in the member's place instead of it; empty when nothing listens there, or the place is not known. */
    private String foundAt(Place member) {
        InetSocketAddress clients = member.clients();
        Inquiry inquiry = clients == null ? null : inquiries.get(clients);
        if (inquiry == null) {
            return "";
        }
        String at = member.shownClients();
        NodeInfo info = inquiry.info();
        if (info != null) {
            String other = info.isOf(cluster) ? "" : " of the cluster " + info.text("cluster_name");
            return "node " + info.number("node_id") + other + " answers at " + at + " instead";
        }
        return switch (inquiry.outcome()) {
            case STANDS_STILL ->
                "its process accepts connections at " + at
                        + " but is stalled: check that it is not suspended, and the end of its log";
            case REFUSED -> Diagnosis.REFUSED + inquiry.refusal();
            case FULL -> Diagnosis.TAKES_NO_MORE;
            case FOREIGN ->
                inquiry.refusal().isEmpty()
                        ? "a program that is not a Balsa node answers at " + at
                        : "a program answers at " + at + ", but " + inquiry.refusal();
            case UNREACHABLE -> at + " cannot be reached from here: check the host name, the machine and the network";
            case NOBODY, ANSWERED -> "";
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
        inquiries.put(address, raftPorts == null ? Inquiry.at(address, PATIENCE, tls) : raftPorts.ask(address));
        return answerAt(address);
    }

    /** The last answer there, if it came from this cluster. */
    private @Nullable NodeInfo answerAt(InetSocketAddress address) {
        Inquiry inquiry = inquiries.get(address);
        NodeInfo info = inquiry == null ? null : inquiry.info();
        return info != null && info.isOf(cluster) ? info : null;
    }

    private Map<Integer, NodeInfo> askAll(List<Place> members) {
        List<Optional<NodeInfo>> replies = inParallel(
                members, member -> Optional.ofNullable(member.clients()).map(this::ask));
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
