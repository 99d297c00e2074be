package io.balsa.internal.host.catalogue;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.api.Outcome;
import io.balsa.api.OutcomeException;
import io.balsa.internal.host.catalogue.Catalogue.Entry;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The commands and queries of the {@link Catalogue}, from a host or a client. All are idempotent. A future fails with an
 * {@link IllegalArgumentException} when the catalogue refuses, and with an {@link OutcomeException} when it was not reached. Any thread.
 */
public final class CatalogueCalls {
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._:/-]{1,255}");

    private final Function<byte[], CompletableFuture<Outcome>> submit;
    private final Function<byte[], CompletableFuture<Outcome>> query;

    @FunctionalInterface
    public interface Writer {
        void write(DataOutput out) throws IOException;
    }

    @FunctionalInterface
    public interface Reader<T> {
        T read(DataInput in) throws IOException;
    }

    public CatalogueCalls(
            Function<byte[], CompletableFuture<Outcome>> submit, Function<byte[], CompletableFuture<Outcome>> query) {
        this.submit = submit;
        this.query = query;
    }

    /** @param replicas how many of the hosts the catalogue chooses; 0 for all of them, with the first as the preferred leader */
    public CompletableFuture<Entry> create(String name, String type, int maxGroups, int replicas, List<Integer> hosts) {
        check("name", name);
        check("type", type);
        byte[] command = encode(Catalogue.CREATE, out -> {
            out.writeUTF(name);
            out.writeUTF(type);
            out.writeInt(maxGroups);
            out.writeInt(replicas);
            GroupSpec.writeIds(hosts, out);
        });
        return result(submit.apply(command), CatalogueCalls::readEntry);
    }

    /**
     * For a client: creates a group with the limits and the hosts that the catalogue's leader has.
     *
     * @param hosts null for the catalogue's choice
     */
    public CompletableFuture<Entry> createWithDefaults(String name, String type, @Nullable List<Integer> hosts) {
        check("name", name);
        check("type", type);
        return defaults().thenCompose(given -> {
            if (hosts == null) {
                return create(name, type, given.maxGroups(), given.replicas(), given.candidates());
            }
            hosts.forEach(host -> requireHost(host, given.hosts()));
            return create(name, type, given.maxGroups(), 0, hosts);
        });
    }

    /** For a client: fails unless the catalogue's leader knows that host. */
    public CompletableFuture<Void> requireHost(int host) {
        return defaults().thenAccept(given -> requireHost(host, given.hosts()));
    }

    public static void requireHost(int host, List<Integer> hosts) {
        if (!hosts.contains(host)) {
            throw new IllegalArgumentException("there is no host " + host + "; the hosts are " + hosts);
        }
    }

    private CompletableFuture<Catalogue.Defaults> defaults() {
        return result(
                query.apply(new byte[] {Catalogue.DEFAULTS}),
                in -> new Catalogue.Defaults(in.readInt(), in.readInt(), GroupSpec.readIds(in), GroupSpec.readIds(in)));
    }

    /** The result is whether the group existed. */
    public CompletableFuture<Boolean> delete(String name) {
        check("name", name);
        return result(submit.apply(encode(Catalogue.DELETE, out -> out.writeUTF(name))), DataInput::readBoolean);
    }

    public CompletableFuture<Void> drain(int host, boolean isDrained) {
        return change(encode(Catalogue.DRAIN, out -> {
            out.writeInt(host);
            out.writeBoolean(isDrained);
        }));
    }

    public CompletableFuture<Void> replace(int host, int successor) {
        return change(encode(Catalogue.REPLACE, out -> {
            out.writeInt(host);
            out.writeInt(successor);
        }));
    }

    /** Has all replicas moved off a host. The result is how many groups may still have a member there. */
    public CompletableFuture<Integer> evacuate(int host) {
        return defaults().thenCompose(given -> {
            requireHost(host, given.hosts());
            byte[] command = encode(Catalogue.EVACUATE, out -> {
                out.writeInt(host);
                GroupSpec.writeIds(given.hosts(), out);
            });
            return result(submit.apply(command), DataInput::readInt);
        });
    }

    /** Records that a replica belongs on another host. The group's leader then changes its members. */
    public CompletableFuture<Void> move(int groupId, int source, int target) {
        return change(encode(Catalogue.MOVE, out -> {
            out.writeInt(groupId);
            out.writeInt(source);
            out.writeInt(target);
        }));
    }

    /** Records that a group has committed a configuration with these hosts, after so many moves. */
    public CompletableFuture<Void> endMove(Entry group, int moves) {
        return change(encode(Catalogue.MOVED, out -> {
            out.writeInt(group.spec().id());
            GroupSpec.writeIds(group.hosts(), out);
            out.writeInt(moves);
        }));
    }

    /** A linearizable {@link Catalogue#placeOf} for each group, and the host at the same position. */
    public CompletableFuture<List<Place>> places(List<Integer> groupIds, List<Integer> hosts) {
        byte[] question = encode(Catalogue.PLACES, out -> {
            out.writeInt(groupIds.size());
            for (int i = 0; i < groupIds.size(); i++) {
                out.writeInt(groupIds.get(i));
                out.writeInt(hosts.get(i));
            }
        });
        return result(query.apply(question), in -> {
            List<Place> places = new ArrayList<>();
            while (places.size() < groupIds.size()) {
                places.add(Place.valueOf(in.readUTF()));
            }
            return places;
        });
    }

    /** Has every host take snapshots. The result is the index of the request, which a {@code HostReport} names once that is done. */
    public CompletableFuture<Long> requestSnapshots(long timeoutNs) {
        return result(submit.apply(encode(Catalogue.SNAPSHOT, out -> out.writeLong(timeoutNs))), DataInput::readLong);
    }

    private CompletableFuture<Void> change(byte[] command) {
        return result(submit.apply(command), in -> true).thenAccept(done -> {});
    }

    public CompletableFuture<Entry> find(String name) {
        check("name", name);
        return result(query.apply(encode(Catalogue.FIND, out -> out.writeUTF(name))), CatalogueCalls::readEntry);
    }

    /** A new group may have taken its name. False if the catalogue does not answer. */
    public CompletableFuture<Boolean> isDeleted(String name, int groupId) {
        return find(name)
                .thenApply(found -> found.spec().id() != groupId)
                .exceptionally(failure -> failure.getCause() instanceof IllegalArgumentException);
    }

    /** All groups by rising id, read in pages. */
    public CompletableFuture<List<Entry>> list() {
        return listOnto(new ArrayList<>());
    }

    private CompletableFuture<List<Entry>> listOnto(List<Entry> all) {
        int afterId = all.isEmpty() ? 0 : all.getLast().spec().id();
        Reader<Integer> page = in -> {
            int count = in.readInt();
            for (int i = 0; i < count; i++) {
                all.add(readEntry(in));
            }
            return count;
        };
        return result(query.apply(encode(Catalogue.LIST, out -> out.writeInt(afterId))), page)
                .thenCompose(count -> count == 0 ? CompletableFuture.completedFuture(all) : listOnto(all));
    }

    /** @param what "name" or "type" */
    public static void check(String what, String text) {
        if (!NAME.matcher(text).matches()) {
            throw new IllegalArgumentException("\"" + text + "\" is not a group's " + what
                    + "; use 1 to 255 letters, digits and any of . _ : / -");
        }
    }

    private static Entry readEntry(DataInput in) throws IOException {
        return new Entry(GroupSpec.readFrom(in), GroupSpec.readIds(in));
    }

    private static <T> CompletableFuture<T> result(CompletableFuture<Outcome> call, Reader<T> reader) {
        return call.thenApply(outcome -> {
            byte[] result = outcome.asBytes();
            if (result[0] == Catalogue.REFUSED) {
                throw new IllegalArgumentException(new String(result, 1, result.length - 1, UTF_8));
            }
            return decode(result, reader);
        });
    }

    /** A byte, and what the writer adds. */
    public static byte[] encode(byte first, Writer rest) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write(first);
        try {
            rest.write(new DataOutputStream(bytes));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Reads what follows the first byte. */
    public static <T> T decode(byte[] bytes, Reader<T> reader) {
        try {
            return reader.read(new DataInputStream(new ByteArrayInputStream(bytes, 1, bytes.length - 1)));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
