package io.balsa.redis.store;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** All users after one command of the log. Immutable, and a new object after each change. */
public final class Users {
    /** The user of connections that have not authenticated. It cannot be deleted. */
    public static final String DEFAULT = "default";

    /** A cluster's users until somebody changes them: the default user needs no password and may do everything. */
    public static final Users INITIAL = initial();

    /** A query without operands that answers with {@link #hash}. It is no {@link Operation}, because it never goes through the log. */
    public static final byte HASH_QUERY = 0x7f;

    private final TreeMap<String, User> byName;
    private final long hash;

    private Users(TreeMap<String, User> byName, long hash) {
        this.byName = byName;
        this.hash = hash;
    }

    private static Users initial() {
        TreeMap<String, User> byName = new TreeMap<>();
        List<String> commands = List.of("+" + User.ALL_COMMANDS);
        List<User.KeyPattern> keys = List.of(User.KeyPattern.ALL);
        byName.put(DEFAULT, new User(DEFAULT, 0, true, true, List.of(), commands, keys, List.of(User.EVERYTHING)));
        return new Users(byName, 0);
    }

    public @Nullable User find(String name) {
        return byName.get(name);
    }

    public User defaultUser() {
        return Objects.requireNonNull(byName.get(DEFAULT));
    }

    /** Ordered by name. */
    public Collection<User> all() {
        return Collections.unmodifiableCollection(byName.values());
    }

    public Editor edit() {
        return new Editor(this);
    }

    boolean isInitial() {
        return byName.equals(INITIAL.byName);
    }

    /** The users' part of the state hash. It is 0 for {@link #INITIAL}, so that releases without users have the same hash. */
    public long hash() {
        return hash;
    }

    void writeTo(DataOutputStream out) throws IOException {
        out.writeInt(byName.size());
        for (User user : byName.values()) {
            out.write(user.toBytes());
        }
    }

    static Users read(DataInputStream in) throws IOException {
        Editor users = INITIAL.edit();
        for (int left = in.readInt(); left > 0; left--) {
            users.put(User.read(in));
        }
        return users.build();
    }

    /** Changes a copy. It must not be used after {@link #build}. */
    public static final class Editor {
        private final TreeMap<String, User> byName;
        private long hash;

        private Editor(Users users) {
            byName = new TreeMap<>(users.byName);
            hash = users.hash;
        }

        /** Creates the user if there is none. @param index of the command in the log */
        public void change(String name, List<UserChange> changes, long index) {
            User.Editor user =
                    byName.getOrDefault(name, User.named(name, index)).edit();
            changes.forEach(user::apply);
            put(user.build(index));
        }

        /** @return whether a user was deleted */
        public boolean delete(String name) {
            User deleted = name.equals(DEFAULT) ? null : byName.remove(name);
            hash -= hashOf(deleted);
            return deleted != null;
        }

        public Users build() {
            return new Users(byName, hash);
        }

        private void put(User user) {
            hash += hashOf(user) - hashOf(byName.put(user.name(), user));
        }

        private static long hashOf(@Nullable User user) {
            if (user == null) {
                return 0;
            }
            byte[] bytes = user.toBytes();
            return Hash64.of(bytes, bytes.length);
        }
    }
}
