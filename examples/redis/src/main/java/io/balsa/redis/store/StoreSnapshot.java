package io.balsa.redis.store;

import io.balsa.api.StateSnapshot;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The whole {@link KeyValueStore} at one moment. Members of an older release must be able to read it, so the second format is
 * written from the moment when every member knows it.
 *
 * @param index  of the last command applied
 * @param keys   and their values
 * @param roster what the nodes said of themselves
 * @param rooms  how much each can hold, by node
 * @param nowMs  the cluster's time, which tells what has expired
 * @param events that subscribers are told
 * @param users  of the Redis port
 */
record StoreSnapshot(
        long index, KeyTableView keys, Roster roster, Map<Integer, Long> rooms, long nowMs, int events, Users users)
        implements StateSnapshot {
    /**
     * The first format holds strings that stay, the second has type, expiry and last change of each value, the third the time and the
     * events. The fourth adds the users, and is written only if they differ from the initial ones.
     */
    private static final int NEWEST_FORMAT = 4;

    private static final int BUFFER = 1 << 16;

    @Override
    public void writeTo(OutputStream target) throws IOException {
        DataOutputStream out = new DataOutputStream(new BufferedOutputStream(target, BUFFER));
        int format = users.isInitial() ? formatFor(roster.version()) : NEWEST_FORMAT;
        out.writeInt(format);
        out.writeLong(index);
        out.writeInt(roster.version());
        out.writeInt(roster.nodes().size());
        for (Roster.Introduced node : roster.nodes()) {
            out.writeInt(node.id());
            out.writeInt(node.version());
            out.writeUTF(node.host());
            out.writeInt(node.port());
        }
        out.writeInt(rooms.size());
        for (Map.Entry<Integer, Long> room : rooms.entrySet()) {
            out.writeInt(room.getKey());
            out.writeLong(room.getValue());
        }
        keys.writeTo(out, format > 1);
        if (format > 2) {
            out.writeLong(nowMs);
            out.writeInt(events);
        }
        if (format > 3) {
            users.writeTo(out);
        }
        out.flush();
    }

    private static int formatFor(int version) {
        if (version >= Operation.EXPIRY_VERSION) {
            return 3;
        }
        return version >= Operation.TYPES_VERSION ? 2 : 1;
    }

    @Override
    public void close() {
        keys.done().run();
    }

    /** What a snapshot held, ready to be taken over. */
    record Read(
            long index,
            KeyTable table,
            long lastNumber,
            int longestValue,
            Roster roster,
            Map<Integer, Long> rooms,
            int events,
            Users users) {}

    static Read read(InputStream source) throws IOException {
        DataInputStream in = new DataInputStream(source);
        int format = in.readInt();
        if (format < 1 || format > NEWEST_FORMAT) {
            throw new IOException("the keys are in format " + format + ", and this release reads formats up to "
                    + NEWEST_FORMAT + ": start the release that wrote them, or a newer one");
        }
        long index = in.readLong();
        int version = in.readInt();
        List<Roster.Introduced> nodes = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            nodes.add(new Roster.Introduced(in.readInt(), in.readInt(), in.readUTF(), in.readInt()));
        }
        Map<Integer, Long> rooms = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            rooms.put(in.readInt(), in.readLong());
        }
        long lastNumber = in.readLong();
        int longestValue = in.readInt();
        KeyTable table = new KeyTable();
        table.reachVersion(version);
        for (int left = in.readInt(); left > 0; left--) {
            readEntry(in, table, format > 1);
        }
        int events = 0;
        if (format > 2) {
            table.reach(in.readLong());
            events = in.readInt();
        }
        Users users = format > 3 ? Users.read(in) : Users.INITIAL;
        return new Read(index, table, lastNumber, longestValue, new Roster(version, nodes), rooms, events, users);
    }

    private static void readEntry(DataInputStream in, KeyTable table, boolean typed) throws IOException {
        long number = in.readLong();
        Entry entry = table.addNumbered(number, in.readNBytes(in.readInt()));
        ValueType type = typed ? readType(in) : ValueType.STRING;
        if (typed) {
            entry.expiresAtMs = in.readLong();
            table.changeIndex(in.readLong());
        }
        if (type == ValueType.STRING) {
            entry.value = in.readNBytes(in.readInt());
            entry.valueLength = entry.value.length;
        } else {
            entry.members = Collected.readFrom(in, type);
        }
        table.valueChanged(entry);
    }

    private static ValueType readType(DataInputStream in) throws IOException {
        int code = in.readByte();
        ValueType type = ValueType.of(code);
        if (type == null) {
            throw new IOException("a key has a value of type " + code + ", which this release does not know: start the"
                    + " release that wrote it, or a newer one");
        }
        return type;
    }
}
