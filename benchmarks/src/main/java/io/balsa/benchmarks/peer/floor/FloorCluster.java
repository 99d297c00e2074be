package io.balsa.benchmarks.peer.floor;

import io.aeron.Subscription;
import io.balsa.benchmarks.machine.Directories;
import io.balsa.benchmarks.peer.ClientDriver;
import io.balsa.benchmarks.peer.Cluster;
import io.balsa.benchmarks.peer.ManyClients;
import io.balsa.benchmarks.peer.Place;
import io.balsa.benchmarks.peer.Replies;
import io.balsa.benchmarks.peer.Session;
import io.balsa.benchmarks.peer.Spec;
import io.balsa.benchmarks.peer.Tape;
import io.balsa.benchmarks.peer.Waiting;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.CloseHelper;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.jspecify.annotations.Nullable;

/** A leader and two followers, each with a thread, a media driver and a journal. */
final class FloorCluster implements Cluster {
    private final Spec spec;
    private final Path drivers;
    private final List<Tape> tapes = new ArrayList<>();
    private final List<Journal> journals = new ArrayList<>();

    /** In the order in which they are closed: the newest first. */
    private final List<AutoCloseable> resources = new ArrayList<>();

    private final Leader leader;
    private final String leaderAddress;
    private int clients;
    private volatile @Nullable Throwable failure;

    /** Starts the nodes. Nothing of them is left when that fails. */
    FloorCluster(Spec spec) throws IOException {
        this.spec = spec;
        this.drivers = Directories.forDrivers(spec.directory());
        resources.add(() -> Directories.delete(drivers));
        try {
            // The journals first: they take a while, and an endpoint must not stand still for long.
            List<Log> logs = List.of(openLog(0), openLog(1), openLog(2));
            Endpoint endpoint = launch("leader");
            Subscription requests = endpoint.subscribe();
            leaderAddress = Endpoint.address(requests);
            leader = new Leader(
                    endpoint,
                    logs.get(0),
                    requests,
                    startFollower("first-follower", logs.get(1), endpoint),
                    startFollower("second-follower", logs.get(2), endpoint));
            start(leader);
        } catch (IOException | RuntimeException e) {
            close();
            throw e;
        }
    }

    private <T extends AutoCloseable> T own(T resource) {
        resources.addFirst(resource);
        return resource;
    }

    private Endpoint launch(String name) {
        return own(Endpoint.launch(drivers.resolve(name), spec.network()));
    }

    private Log openLog(int node) throws IOException {
        Path file = spec.directory().resolve("node-" + node + ".journal");
        Journal journal = own(new Journal(file, spec.mode().equals(FloorPeer.MAPPED), spec.fsync()));
        Tape tape = new Tape();
        tapes.add(tape);
        journals.add(journal);
        return new Log(journal, tape, spec.payload());
    }

    private Leader.FollowerLink startFollower(String name, Log log, Endpoint ofLeader) {
        Endpoint endpoint = launch(name);
        Subscription batches = endpoint.subscribe();
        Subscription acks = ofLeader.subscribe();
        Leader.FollowerLink link =
                new Leader.FollowerLink(ofLeader.publish(Endpoint.address(batches), Endpoint.TERM_LENGTH), acks);
        start(new Follower(endpoint, log, batches, endpoint.publish(Endpoint.address(acks), Endpoint.TERM_LENGTH)));
        return link;
    }

    private void start(Agent node) {
        AgentRunner.startOnThread(own(new AgentRunner(YieldingIdleStrategy.INSTANCE, this::onError, null, node)));
    }

    /** The floor handles no faults: the node ends. */
    private void onError(Throwable error) {
        if (!(error instanceof AgentTerminationException)) {
            failure = error;
            error.printStackTrace();
            throw new AgentTerminationException(error);
        }
    }

    @Override
    public Session connect(Place place, Replies replies) {
        Endpoint endpoint = launch("client-" + clients);
        FloorSession session = open(endpoint, Endpoint.TERM_LENGTH, replies);
        Waiting.until("a link to the leader", () -> {
            requireRunning();
            session.poll();
            return session.isConnected();
        });
        return session;
    }

    @Override
    public void connectMany(int count, ManyClients many) {
        Endpoint endpoint = many.own(Endpoint.over(many.driver()));
        // A message may be an eighth of a term.
        int termLength = spec.payload() > Endpoint.MTU / 2 ? Endpoint.TERM_LENGTH : ClientDriver.TERM_LENGTH;
        List<FloorSession> sessions = new ArrayList<>();
        for (int client = 0; client < count; client++) {
            sessions.add(many.add(replies -> open(endpoint, termLength, replies)));
        }
        many.awaitConnected(() -> sessions.stream().allMatch(FloorSession::isConnected));
    }

    private FloorSession open(Endpoint endpoint, int termLength, Replies replies) {
        Subscription responses = endpoint.subscribe();
        leader.addClient(Endpoint.address(responses), termLength);
        return new FloorSession(
                clients++, endpoint, endpoint.publish(leaderAddress, termLength), responses, spec.payload(), replies);
    }

    private void requireRunning() {
        if (failure != null) {
            throw new IllegalStateException("a node of the floor failed", failure);
        }
    }

    @Override
    public void onWriteBack() {
        journals.forEach(Journal::touchPages);
    }

    @Override
    public long[] applied() {
        requireRunning();
        return tapes.stream().mapToLong(Tape::applied).toArray();
    }

    @Override
    public long[] hashes() {
        return tapes.stream().mapToLong(Tape::hash).toArray();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(resources);
    }
}
