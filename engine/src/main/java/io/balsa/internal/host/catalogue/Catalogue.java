package io.balsa.internal.host.catalogue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of the catalogue group, which every host is a member of: which groups exist, where their replicas belong, and which hosts
 * are drained, evacuated or replaced. Only it creates groups, and it never uses an id twice. {@link CatalogueCalls} has its commands. Shard thread.
 */
public final class Catalogue implements StateMachine {
    /** The group id of the catalogue, and of frames between hosts. */
    public static final int GROUP_ID = Integer.MAX_VALUE;

    /** In the catalogue's journal after a recovery: the first group id that the recovered log had not used. */
    public static final String RECOVERY_NOTE = "recovery";

    static final byte CREATE = 1;
    static final byte DELETE = 2;
    static final byte DRAIN = 3;
    static final byte REPLACE = 4;
    static final byte FIND = 5;
    static final byte LIST = 6;
    /** Only a query, because hosts may answer it differently. */
    static final byte DEFAULTS = 7;
    /** Only a command. It changes nothing, but each host that applies it takes snapshots. */
    static final byte SNAPSHOT = 8;
    // Only commands.
    static final byte MOVE = 9;
    static final byte MOVED = 10;
    static final byte EVACUATE = 11;
    /** Only a query, which a host makes to its own replica. */
    static final byte PLACES = 12;
    /** Only a command, which a recovery from a lost majority appends. It lists the groups whose creation the log has lost, and the moves to reopen. */
    public static final byte RECOVERED = 13;
    /** First byte of a result. What follows is that of the command. */
    static final byte DONE = 0;
    /** First byte of a result. The reason follows. */
    public static final byte REFUSED = 1;

    /** Groups in one answer to {@link #LIST}. */
    private static final int PAGE = 256;
    /** Group ids that a restore skips, unless few are left. */
    private static final int IDS_AFTER_BACKUP = 10_000_000;

    private CatalogueState state = new CatalogueState();
    private @Nullable Listener listener;
    /** Of the last command. */
    private long index;

    private @Nullable Supplier<Defaults> defaults;

    /** @param hosts where the replicas belong by now: the founders, or the hosts that they were moved to */
    public record Entry(GroupSpec spec, List<Integer> hosts) {}

    /**
     * What the answering host would create a group with. A client puts it into its command, so that all replicas decide alike.
     *
     * @param candidates of the hosts, those that the catalogue should choose from
     */
    public record Defaults(int maxGroups, int replicas, List<Integer> hosts, List<Integer> candidates) {}

    /** Hears of changes, while a command is applied. */
    public interface Listener {
        /** A group was created, its replicas belong elsewhere, or they have arrived there. */
        void onPlaced(Entry group);

        void onDeleted(int groupId);

        /** A host was drained, returned to service or replaced. */
        void onHostChanged(int host);

        /** @param index of the command */
        void onSnapshotsRequested(long index, long timeoutNs);

        /** The whole state was replaced by a snapshot. */
        void onRestored();
    }

    /** A command that cannot be carried out. It has changed nothing. */
    private static final class Refused extends Exception {
        private static final long serialVersionUID = 1;

        Refused(String reason) {
            super(reason, null, false, false);
        }
    }

    public void listen(Listener events) {
        listener = events;
    }

    public void answerDefaults(Supplier<Defaults> ofThisHost) {
        defaults = ofThisHost;
    }

    public int size() {
        return state.byId.size();
    }

    public List<Integer> drained() {
        return List.copyOf(state.drained);
    }

    /** By the id of each replaced host. */
    public Map<Integer, Integer> successors() {
        return new TreeMap<>(state.successors);
    }

    /** The groups, by rising id. */
    public Iterable<Entry> groups() {
        return state.byId.values();
    }

    @Nullable
    public Entry find(int groupId) {
        return state.hashedById.get(groupId);
    }

    /** Whether the group was created, and deleted since. */
    public boolean isDeleted(int groupId) {
        return groupId < state.nextId && !state.byId.containsKey(groupId);
    }

    public boolean wasCreated(int groupId) {
        return groupId < state.nextId;
    }

    public boolean isDrained(int host) {
        return !state.drained.isEmpty() && state.drained.contains(host);
    }

    /** The host that takes the place of this one in all groups; the same one unless it was replaced. */
    public int successorOf(int host) {
        return state.successorOf(host);
    }

    /** As {@link #successorOf}, in one group, whose replicas may also have been moved. */
    public int successorIn(int groupId, int host) {
        return state.successorIn(groupId, host);
    }

    public Moves moves() {
        return state.moves;
    }

    /** The group with the next higher id; null for none. */
    public @Nullable Entry after(int groupId) {
        Map.Entry<Integer, Entry> next = state.byId.higherEntry(groupId);
        return next == null ? null : next.getValue();
    }

    /** The index of the last command. */
    public long index() {
        return index;
    }

    /** How many replicas belong on a host. */
    public int replicasOn(int host) {
        return state.replicas.get(host);
    }

    /** How many groups prefer a host as their leader. */
    public int leadersOn(int host) {
        return state.preferred.get(host);
    }

    /** Whether a host is neither replaced nor evacuated. */
    public boolean takesReplicas(int host) {
        return successorOf(host) == host && !state.moves.isEvacuated(host);
    }

    public Place placeOf(int groupId, int host) {
        Entry group = find(groupId);
        if (group == null) {
            return Place.NO_SUCH_GROUP;
        }
        if (group.hosts().contains(host)) {
            return Place.HERE;
        }
        if (state.moves.inProgress.contains(groupId)) {
            return Place.LEAVING;
        }
        return state.moves.hasLeft(groupId, host) ? Place.LEFT : Place.ELSEWHERE;
    }

    private boolean hasRoomFor(Entry group, int target) {
        return takesReplicas(target) && !group.hosts().contains(target);
    }

    /** Whether a replica may move now. While a group moves, a former host may still be a member, and takes back only its own replica. */
    public boolean mayMove(Entry group, int source, int target) {
        int groupId = group.spec().id();
        return hasRoomFor(group, target)
                && (state.moves.targetOf(groupId, target) == 0
                        || state.moves.hasLeft(groupId, target)
                        || successorIn(groupId, target) == source);
    }

    /**
     * What a host that has no replica of a group starts one with; null if it starts none. A restored group is never founded again: a host
     * that was not restored waits for the state from the others.
     */
    @Nullable
    public GroupSpec specOfEmptyReplica(Entry group, int host) {
        GroupSpec spec = group.spec();
        if (!group.hosts().contains(host)) {
            return null;
        }
        if (spec.id() >= state.firstFoundedId) {
            return spec;
        }
        List<Integer> others = spec.founders().stream().filter(id -> id != host).toList();
        return others.isEmpty() ? null : new GroupSpec(spec.id(), spec.name(), spec.type(), others);
    }

    /** The id of the next group that is created. */
    public int nextId() {
        return state.nextId;
    }

    public long origin() {
        return state.origin;
    }

    public void setOrigin(long origin) {
        state.origin = origin;
    }

    /**
     * The catalogue of a cluster that begins with backups of these groups. They stay where they were if the hosts have the same ids as before,
     * and are otherwise placed as new groups are. No host is drained or replaced.
     */
    public Catalogue forNewCluster(List<Entry> groups, List<Integer> hosts, List<Integer> oldHosts, int replicas) {
        Catalogue next = new Catalogue();
        // The old cluster may have gone on, and its hosts and clients must not take a new group for one that they know.
        next.state.nextId = idAfterGap();
        next.state.firstFoundedId = next.state.nextId;
        boolean areSame = hosts.equals(oldHosts);
        for (Entry group : groups) {
            GroupSpec spec = group.spec();
            boolean stays = areSame && hosts.containsAll(group.hosts());
            next.state.add(new GroupSpec(
                    spec.id(), spec.name(), spec.type(), stays ? group.hosts() : next.choose(replicas, hosts)));
            if (stays) {
                next.state.moves.keepPin(group, state.moves);
            }
        }
        return next;
    }

    @Override
    public void apply(Command command, ResultWriter result) {
        if (state.origin == 0) {
            state.origin = command.clusterTimeMs();
        }
        index = command.index();
        answer(command.buffer(), command.offset(), command.length(), result, true);
    }

    @Override
    public boolean freesSpace(DirectBuffer command, int offset, int length) {
        return length > 0 && command.getByte(offset) == DELETE;
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        answer(query, offset, length, result, false);
    }

    private void answer(DirectBuffer buffer, int offset, int length, ResultWriter result, boolean mayChange) {
        byte[] request = new byte[length];
        buffer.getBytes(offset, request);
        DataInputStream in = new DataInputStream(new ByteArrayInputStream(request));
        ByteArrayOutputStream done = new ByteArrayOutputStream();
        done.write(DONE);
        byte[] answer;
        try {
            run(in, new DataOutputStream(done), mayChange);
            answer = done.toByteArray();
        } catch (Refused e) {
            answer = CatalogueCalls.encode(
                    REFUSED, out -> out.write(String.valueOf(e.getMessage()).getBytes(UTF_8)));
        } catch (IOException e) {
            answer = CatalogueCalls.encode(
                    REFUSED, out -> out.write("the request to the catalogue is damaged".getBytes(UTF_8)));
        }
        result.putBytes(answer, 0, answer.length);
    }

    private void run(DataInputStream in, DataOutput out, boolean mayChange) throws IOException, Refused {
        byte code = in.readByte();
        require(mayChange || (code >= FIND && code < MOVE) || code == PLACES, "a query cannot change the catalogue");
        switch (code) {
            case CREATE ->
                write(create(in.readUTF(), in.readUTF(), in.readInt(), in.readInt(), GroupSpec.readIds(in)), out);
            case DELETE -> out.writeBoolean(delete(in.readUTF()));
            case DRAIN -> drain(in.readInt(), in.readBoolean());
            case REPLACE -> replace(in.readInt(), in.readInt());
            case MOVE -> move(in.readInt(), in.readInt(), in.readInt());
            case MOVED -> endMove(in.readInt(), GroupSpec.readIds(in), in);
            case EVACUATE -> out.writeInt(evacuate(in.readInt(), GroupSpec.readIds(in)));
            case FIND -> write(existing(in.readUTF()), out);
            case LIST -> list(in.readInt(), out);
            case PLACES -> writePlaces(in, out, mayChange);
            case DEFAULTS -> writeDefaults(out, mayChange);
            case SNAPSHOT -> requestSnapshots(in.readLong(), out, mayChange);
            case RECOVERED -> onRecovered(in);
            default -> throw new Refused("the catalogue has no command " + code);
        }
    }

    /** @param replicas 0 for exactly the candidates, with the first as the preferred leader */
    private Entry create(String name, String type, int maxGroups, int replicas, List<Integer> candidates)
            throws Refused {
        Entry known = state.byName.get(name);
        if (known != null) {
            require(
                    known.spec().type().equals(type),
                    "group " + name + " exists with the type \"" + known.spec().type()
                            + "\"; delete it first, or choose another name");
            return known;
        }
        require(
                state.byId.size() < maxGroups,
                "there are " + maxGroups + " groups already; raise balsa.host.max-groups");
        require(state.nextId < GROUP_ID, "all group ids are used up");
        List<Integer> hosts = replicas == 0 ? candidates : choose(replicas, candidates);
        require(
                !hosts.isEmpty() && new TreeSet<>(hosts).size() == hosts.size() && Collections.min(hosts) > 0,
                "a group needs hosts, each named once; was " + hosts);
        for (int host : hosts) {
            require(
                    successorOf(host) == host,
                    "host " + host + " was replaced by host " + successorOf(host) + "; name that one");
            requireNotEvacuated(host);
        }
        Entry entry = state.add(new GroupSpec(state.nextId++, name, type, hosts));
        if (replicas == 0) {
            state.moves.pinned.add(entry.spec().id());
        }
        report(to -> to.onPlaced(entry));
        return entry;
    }

    /** The hosts with the fewest replicas, led by the one that is preferred least often. A drained host is the last choice. */
    private List<Integer> choose(int replicas, List<Integer> candidates) {
        List<Integer> hosts = new ArrayList<>(candidates.stream()
                .filter(this::takesReplicas)
                .sorted(Comparator.comparing(this::isDrained)
                        .thenComparingInt(state.replicas::get)
                        .thenComparingInt(state.preferred::get))
                .limit(Math.max(0, replicas))
                .toList());
        hosts.sort(Comparator.comparingInt(state.preferred::get));
        return hosts;
    }

    private boolean delete(String name) {
        Entry entry = state.byName.get(name);
        if (entry != null) {
            state.remove(entry);
            state.moves.forget(entry.spec().id());
            report(to -> to.onDeleted(entry.spec().id()));
        }
        return entry != null;
    }

    private void move(int groupId, int source, int target) throws Refused {
        Entry entry = find(groupId);
        if (entry == null || target <= 0 || !entry.hosts().contains(source) || !mayMove(entry, source, target)) {
            throw new Refused("group " + groupId + " cannot move from host " + source + " to host " + target);
        }
        Entry moved = state.move(entry, source, target);
        report(to -> to.onPlaced(moved));
    }

    /**
     * @param hosts where the group has arrived; it may have been moved on since, and even back
     * @param rest the number of its moves until then, which older commands lack
     */
    private void endMove(int groupId, List<Integer> hosts, DataInputStream rest) throws IOException {
        Entry entry = find(groupId);
        boolean isLatest = rest.available() == 0 || rest.readInt() == state.moves.countOf(groupId);
        if (entry != null && isLatest && entry.hosts().equals(hosts) && state.moves.inProgress.remove(groupId)) {
            report(to -> to.onPlaced(entry));
        }
    }

    /** @return how many groups may still have a member on the host */
    private int evacuate(int host, List<Integer> hosts) throws Refused {
        require(
                successorOf(host) == host,
                "host " + host + " is being replaced by host " + successorOf(host) + "; finish that");
        for (Entry entry : groups()) {
            if (entry.hosts().contains(host) && hosts.stream().noneMatch(target -> hasRoomFor(entry, target))) {
                throw new Refused("host " + host + " has replicas that no other host can take: each has one of group "
                        + entry.spec().name()
                        + " or is being removed. Add a host and try again, or use balsa host replace");
            }
        }
        state.moves.evacuated.add(host);
        drain(host, true);
        return replicasOn(host)
                + (int) state.moves.inProgress.stream()
                        .filter(id -> state.moves.targetOf(id, host) != 0)
                        .count();
    }

    private void requireNotEvacuated(int host) throws Refused {
        require(!state.moves.isEvacuated(host), "host " + host + " is being removed; name another, or undrain it");
    }

    private void report(Consumer<Listener> event) {
        if (listener != null) {
            event.accept(listener);
        }
    }

    private void drain(int host, boolean isDrained) {
        if (!isDrained) {
            state.moves.evacuated.remove(host);
        }
        if (isDrained ? state.drained.add(host) : state.drained.remove(host)) {
            report(to -> to.onHostChanged(host));
        }
    }

    private void replace(int host, int successor) throws Refused {
        if (state.successors.getOrDefault(host, 0) == successor) {
            return;
        }
        require(host != successor && host > 0 && successor > 0, "name two different hosts");
        for (int named : List.of(host, successor)) {
            require(
                    successorOf(named) == named,
                    "host " + named + " was replaced already, by host " + successorOf(named));
        }
        requireNotEvacuated(successor);
        List<Entry> moving = state.byId.values().stream()
                .filter(entry -> entry.hosts().contains(host))
                .toList();
        for (Entry entry : moving) {
            require(
                    !entry.hosts().contains(successor),
                    "host " + successor + " has a replica of group "
                            + entry.spec().name() + " already; add a new host, and name that one");
            require(
                    mayMove(entry, host, successor),
                    "group " + entry.spec().name() + " may still have a replica on host " + successor
                            + "; try again when its move has ended");
        }
        state.successors.put(host, successor);
        for (Entry entry : moving) {
            state.remove(entry);
            if (state.moves.targetOf(entry.spec().id(), successor) != 0) {
                state.moves.begin(entry, host, successor);
            }
            Entry moved = state.add(entry.spec());
            report(to -> to.onPlaced(moved));
        }
        report(to -> to.onHostChanged(host));
    }

    private void requestSnapshots(long timeoutNs, DataOutput out, boolean isCommand) throws IOException, Refused {
        require(isCommand, "a query cannot request snapshots");
        report(to -> to.onSnapshotsRequested(index, timeoutNs));
        out.writeLong(index);
    }

    /** The lost hosts may have created more groups, whose clients must not reach a new one by its id. No old group is founded again. */
    private void onRecovered(DataInput in) throws IOException {
        List<GroupSpec> unlisted = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            unlisted.add(GroupSpec.readFrom(in));
        }
        List<Integer> survivors = GroupSpec.readIds(in);
        state.undoReplacements(survivors);
        GroupSpec.readIdsByGroup(in).forEach((groupId, sources) -> state.reopenMoves(groupId, sources, survivors));
        for (GroupSpec spec : unlisted) {
            if (spec.id() >= state.nextId
                    && spec.id() < GROUP_ID
                    && !spec.founders().isEmpty()) {
                // The name was free when this group was created.
                delete(spec.name());
                state.add(spec);
                state.nextId = spec.id() + 1;
            }
        }
        state.nextId = idAfterGap();
        state.firstFoundedId = state.nextId;
        report(Listener::onRestored);
    }

    private int idAfterGap() {
        return state.nextId + Math.min(IDS_AFTER_BACKUP, (GROUP_ID - state.nextId) / 16);
    }

    private Entry existing(String name) throws Refused {
        Entry entry = state.byName.get(name);
        if (entry == null) {
            throw new Refused("there is no group " + name + "; create it first");
        }
        return entry;
    }

    private void list(int afterId, DataOutput out) throws IOException {
        List<Entry> page =
                state.byId.tailMap(afterId, false).values().stream().limit(PAGE).toList();
        out.writeInt(page.size());
        for (Entry entry : page) {
            write(entry, out);
        }
    }

    private void writePlaces(DataInput in, DataOutput out, boolean isCommand) throws IOException, Refused {
        // The words of older releases, whose result must be the same.
        require(!isCommand, "the catalogue has no command " + PLACES);
        for (int left = in.readInt(); left > 0; left--) {
            out.writeUTF(placeOf(in.readInt(), in.readInt()).name());
        }
    }

    private void writeDefaults(DataOutput out, boolean isCommand) throws IOException, Refused {
        if (isCommand || defaults == null) {
            throw new Refused("only a query to a running host can ask for its defaults");
        }
        Defaults now = defaults.get();
        out.writeInt(now.maxGroups());
        out.writeInt(now.replicas());
        GroupSpec.writeIds(now.hosts(), out);
        GroupSpec.writeIds(now.candidates(), out);
    }

    private static void write(Entry entry, DataOutput out) throws IOException {
        entry.spec().writeTo(out);
        GroupSpec.writeIds(entry.hosts(), out);
    }

    private static void require(boolean condition, String reason) throws Refused {
        if (!condition) {
            throw new Refused(reason);
        }
    }

    @Override
    public StateSnapshot snapshot() {
        return state.snapshot();
    }

    @Override
    public Runnable restore(InputStream stream) throws IOException {
        CatalogueState read = CatalogueState.readFrom(stream);
        return () -> {
            state = read;
            report(Listener::onRestored);
        };
    }
}
