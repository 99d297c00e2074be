package io.balsa.simulator.hosts;

import static io.balsa.simulator.hosts.HostCluster.SECOND;

import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.api.MembershipChange;
import io.balsa.internal.client.CallForms;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import io.balsa.simulator.machine.Chance;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Creates and deletes groups, drains, adds, evacuates and replaces hosts, and checks that the catalogue keeps what it acknowledged. */
final class HostOperator {
    private static final long LIMIT_NS = 30 * SECOND;
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final int MAX_GROUPS = 1_000;

    private final HostCluster cluster;
    private final Chance chance;
    private final int names;
    /** Replicas of a new group, of which one is drawn. */
    private final List<Integer> sizes;

    private final List<Catalogue.Entry> created = new ArrayList<>();
    private final Set<Integer> deleted = new TreeSet<>();
    /** Names that were to be deleted since the catalogue was read last. */
    private final Set<String> doubtful = new TreeSet<>();

    private int drained;
    private int replaced;
    private int successor;
    private boolean isMoving;
    /** The furthest that any process has applied. */
    private Catalogue newest = new Catalogue();

    HostOperator(HostCluster cluster, Chance chance, int names, List<Integer> sizes) {
        this.cluster = cluster;
        this.chance = chance;
        this.names = names;
        this.sizes = sizes;
    }

    /** 0 for none. */
    int drained() {
        return drained;
    }

    /** The host whose replicas are moving; 0 for none. */
    int replaced() {
        return isMoving ? replaced : 0;
    }

    boolean mayBeDeleted(SimGroup group) {
        return doubtful.contains(group.spec.name()) || deleted.contains(group.spec.id());
    }

    /** Where the replicas of a group belong. */
    List<Integer> hostsOf(SimGroup group) {
        Catalogue.Entry entry = newest().find(group.spec.id());
        return (entry == null ? group.spec.founders() : entry.hosts())
                .stream().map(host -> host == replaced ? successor : host).toList();
    }

    /** Whether a replica moves for balance or evacuation. */
    boolean isMoving(SimGroup group) {
        return newest().moves().inProgress().contains(group.spec.id());
    }

    private Catalogue newest() {
        for (SimHost host : cluster.hosts) {
            if (host.catalogue != null && host.catalogue.index() > newest.index()) {
                newest = host.catalogue;
            }
        }
        return newest;
    }

    /** Waits until no replica moves, and none has for longer than the hosts need to find the next move. */
    void awaitMoves() {
        long index;
        do {
            index = newest().index();
            cluster.pass(3 * SECOND);
            cluster.await(
                    Check.SETTLES,
                    2 * LIMIT_NS,
                    () -> newest().moves().inProgress().isEmpty()
                            ? null
                            : "the groups " + newest.moves().inProgress() + " are still moving");
        } while (index != newest().index());
        if (newest.moves().isEvacuated(drained) && newest.replicasOn(drained) > 0) {
            cluster.fail(Check.SETTLES, "host " + drained + " is evacuated, but keeps replicas", null);
        }
        if (newest.moves().isUsed()) {
            cluster.count("moved replicas");
        }
    }

    /** Adds a host, and sometimes evacuates another. Replicas move during the episode that follows. */
    void scaleOut() {
        int old = cluster.hosts.get(chance.below(cluster.hosts.size())).id;
        if (drained != 0) {
            toggleDrain();
        }
        boolean evacuates = chance.happens(0.5);
        if (evacuates) {
            // That keeps the new host free for the replicas of this one.
            insist("drain", any -> catalogue(any).drain(old, true), done -> true);
            drained = old;
        }
        cluster.note("host " + addHost() + " is added" + (evacuates ? ", and host " + old + " evacuated" : ""));
        if (evacuates) {
            insist("evacuate", any -> catalogue(any).evacuate(old), left -> true);
        }
    }

    /** Evacuates a host after {@link #scaleOut}, or ends that. Either way replicas return to hosts that they have left. */
    void moveBack() {
        if (drained != 0) {
            toggleDrain();
            return;
        }
        int host = chance.happens(0.5)
                ? cluster.hosts.getLast().id
                : cluster.hosts.get(chance.below(cluster.hosts.size())).id;
        // A group with a replica on every host would refuse.
        if (list().stream().allMatch(group -> group.hosts().size() < cluster.hosts.size())) {
            cluster.note("host " + host + " is evacuated");
            insist("evacuate", any -> catalogue(any).evacuate(host), left -> true);
            drained = host;
        }
    }

    /** Has the source record a move of every group that can go from there to the target. Does not wait for the outcomes. */
    void moveAll(SimHost source, SimHost target) {
        cluster.note("replicas move from " + source + " to " + target);
        for (Catalogue.Entry group : newest().groups()) {
            if (group.hosts().contains(source.id) && !group.hosts().contains(target.id)) {
                var unused = catalogue(source).move(group.spec().id(), source.id, target.id);
            }
        }
    }

    void createAll() {
        for (int name = 1; name <= names; name++) {
            String text = "g" + name;
            insist("create " + text, host -> create(host, text), entry -> true);
        }
    }

    /** Creates or deletes a group, and does not wait for the outcome. */
    void changeGroups() {
        List<SimHost> hosts = withCatalogue();
        if (hosts.isEmpty()) {
            return;
        }
        SimHost host = hosts.get(chance.below(hosts.size()));
        String name = "g" + (1 + chance.below(Math.min(names, 4)));
        boolean creates = chance.happens(0.6);
        cluster.note(host + (creates ? " creates " : " deletes ") + name);
        CompletableFuture<?> unused = creates ? create(host, name) : delete(host, name);
    }

    private CompletableFuture<Catalogue.Entry> create(SimHost host, String name) {
        List<Integer> ids = cluster.hosts.stream().map(each -> each.id).toList();
        Set<Integer> deletedBefore = Set.copyOf(deleted);
        return catalogue(host)
                .create(name, "registers", MAX_GROUPS, sizes.get(chance.below(sizes.size())), ids)
                .thenApply(entry -> {
                    if (deletedBefore.contains(entry.spec().id())) {
                        cluster.fail(Check.CATALOGUE, entry.spec() + " has the id of a deleted group", null);
                    }
                    created.add(entry);
                    return entry;
                });
    }

    private CompletableFuture<?> delete(SimHost host, String name) {
        doubtful.add(name);
        List<Integer> earlier = cluster.groups.values().stream()
                .filter(group -> group.spec.name().equals(name))
                .map(group -> group.spec.id())
                .toList();
        return catalogue(host).delete(name).thenAccept(existed -> {
            cluster.count("deletion");
            deleted.addAll(earlier);
        });
    }

    /** Reads the groups that exist. No change may be in flight. */
    List<Catalogue.Entry> list() {
        // A command settles those whose outcome is unknown.
        insist("delete nothing", host -> catalogue(host).delete("none"), existed -> true);
        List<Catalogue.Entry> all =
                insist("list the groups", host -> catalogue(host).list(), groups -> true);
        List<Integer> ids = all.stream().map(entry -> entry.spec().id()).toList();
        for (Catalogue.Entry entry : created) {
            cluster.countOf(Check.CATALOGUE)
                    .judgeUnless(doubtful.contains(entry.spec().name()));
            if (!ids.contains(entry.spec().id())
                    && !doubtful.contains(entry.spec().name())) {
                cluster.fail(Check.CATALOGUE, "the catalogue has lost " + entry.spec(), null);
            }
        }
        deleted.forEach(id -> cluster.countOf(Check.CATALOGUE).judge());
        if (ids.stream().anyMatch(deleted::contains)) {
            cluster.fail(Check.CATALOGUE, "the catalogue lists " + ids + " after it deleted " + deleted, null);
        }
        cluster.groups.keySet().stream().filter(id -> !ids.contains(id)).forEach(deleted::add);
        created.clear();
        created.addAll(all);
        doubtful.clear();
        return all;
    }

    /** Drains a host, or returns the drained one to service. */
    void toggleDrain() {
        boolean drains = drained == 0;
        int host = drains ? cluster.hosts.get(chance.below(cluster.hosts.size())).id : drained;
        cluster.note("host " + host + (drains ? " is drained" : " returns to service"));
        cluster.count("drain");
        insist("drain", any -> catalogue(any).drain(host, drains), done -> true);
        drained = drains ? host : 0;
    }

    /** Adds a host, and has it replace another one, which may be dead. Once in a run. */
    void beginReplacement() {
        SimHost old = cluster.hosts.get(chance.below(cluster.hosts.size()));
        boolean isDead = chance.happens(0.5);
        cluster.note(old + " is replaced" + (isDead ? ", and dead" : ""));
        cluster.count("replacement");
        if (isDead) {
            retire(old);
        }
        int added = addHost();
        insist("replace " + old, host -> catalogue(host).replace(old.id, added), done -> true);
        replaced = old.id;
        successor = added;
        isMoving = true;
    }

    private int addHost() {
        int added = cluster.addHost().id;
        changeHosts(
                change -> change.put(new Member(added, HostCluster.addressOf(added), Member.DEFAULT_PRIORITY)),
                hosts -> hosts.voters().stream().anyMatch(host -> host.id() == added));
        return added;
    }

    /** Removes the replaced host, if there is one. All replicas have moved. */
    void endReplacement() {
        if (isMoving) {
            changeHosts(change -> change.remove(replaced), hosts -> hosts.find(replaced) == null);
            SimHost old = cluster.host(replaced);
            if (old != null) {
                retire(old);
            }
            isMoving = false;
        }
    }

    private void retire(SimHost host) {
        host.crash(null);
        cluster.hosts.remove(host);
    }

    private void changeHosts(UnaryOperator<MembershipChange> change, Predicate<Membership> isDone) {
        Predicate<ClusterOutcome> hasEffect = outcome -> outcome instanceof ClusterOutcome.Done done
                && !done.membership().isJoint()
                && isDone.test(done.membership());
        insist(
                "change the hosts",
                host -> {
                    ClusterCalls calls = new ClusterCalls(Objects.requireNonNull(host.loop(Catalogue.GROUP_ID))
                            .pendingCalls()
                            .forms());
                    return calls.members(TIMEOUT)
                            .thenCompose(known -> known instanceof ClusterOutcome.Done done && !hasEffect.test(known)
                                    ? calls.change(change.apply(MembershipChange.from(done.index())), TIMEOUT)
                                    : CompletableFuture.completedFuture(known));
                },
                hasEffect);
    }

    /** Repeats a call, on any host, until its result is the wanted one. */
    private <T> T insist(String what, Function<SimHost, CompletableFuture<T>> call, Predicate<T> isWanted) {
        long endNs = cluster.time.nowNs() + LIMIT_NS;
        while (true) {
            cluster.await(Check.SETTLES, LIMIT_NS, () -> withCatalogue().isEmpty() ? "no catalogue runs" : null);
            List<SimHost> hosts = withCatalogue();
            SimHost host = hosts.get(chance.below(hosts.size()));
            CompletableFuture<T> result = call.apply(host);
            cluster.await(Check.SETTLES, LIMIT_NS, () -> result.isDone() || !host.isUp() ? null : what + " hangs");
            if (result.isDone() && !result.isCompletedExceptionally() && isWanted.test(result.join())) {
                return result.join();
            }
            if (cluster.time.nowNs() >= endNs) {
                cluster.fail(
                        Check.SETTLES,
                        "cannot " + what + ": "
                                + result.handle(HostOperator::text).getNow(""),
                        null);
            }
            cluster.pass(SECOND / 10);
        }
    }

    private static String text(@Nullable Object result, @Nullable Throwable failure) {
        return String.valueOf(failure == null ? result : failure);
    }

    private List<SimHost> withCatalogue() {
        return cluster.hosts.stream()
                .filter(host -> host.loop(Catalogue.GROUP_ID) != null)
                .toList();
    }

    static CatalogueCalls catalogue(SimHost host) {
        return new CatalogueCalls(
                bytes -> Callers.call(host, Catalogue.GROUP_ID, CallForms.SUBMIT, new UnsafeBuffer(bytes)),
                bytes -> Callers.call(host, Catalogue.GROUP_ID, CallForms.QUERY, new UnsafeBuffer(bytes)));
    }
}
