package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A user of the Redis port. Immutable. All strings have one character per byte.
 *
 * @param epoch the log index at which the user was created or last disabled; a login is valid only while it stays the same
 * @param acceptsAnyPassword the flag {@code nopass}
 * @param passwords hashes, which the store does not interpret
 * @param commands rules such as {@code +get} and {@code -@admin}; the first is {@code +@all} or {@code -@all}, and the last match decides
 * @param channels patterns
 */
public record User(
        String name,
        long epoch,
        boolean isEnabled,
        boolean acceptsAnyPassword,
        List<String> passwords,
        List<String> commands,
        List<KeyPattern> keys,
        List<String> channels) {
    /** The pattern that matches every key or channel. */
    public static final String EVERYTHING = "*";

    /** The category of every command. */
    public static final String ALL_COMMANDS = "@all";

    /** Keys that a user may read, write or both. */
    public record KeyPattern(String glob, boolean reads, boolean writes) {
        static final KeyPattern ALL = new KeyPattern(EVERYTHING, true, true);
    }

    /** A new user, who is disabled and may do nothing. */
    public static User named(String name, long epoch) {
        return new User(name, epoch, false, false, List.of(), List.of("-" + ALL_COMMANDS), List.of(), List.of());
    }

    public boolean hasAllKeys() {
        return keys.contains(KeyPattern.ALL);
    }

    public boolean hasAllChannels() {
        return channels.contains(EVERYTHING);
    }

    public Editor edit() {
        return new Editor(this);
    }

    /** Leaves out the password hashes. */
    @Override
    public String toString() {
        return "user " + name;
    }

    /** As snapshots store it. */
    byte[] toBytes() {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            write(out, name);
            out.writeLong(epoch);
            out.writeBoolean(isEnabled);
            out.writeBoolean(acceptsAnyPassword);
            write(out, passwords);
            write(out, commands);
            write(out, channels);
            out.writeInt(keys.size());
            for (KeyPattern pattern : keys) {
                write(out, pattern.glob);
                out.writeBoolean(pattern.reads);
                out.writeBoolean(pattern.writes);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    static User read(DataInputStream in) throws IOException {
        String name = readText(in);
        long epoch = in.readLong();
        boolean isEnabled = in.readBoolean();
        boolean acceptsAnyPassword = in.readBoolean();
        List<String> passwords = readTexts(in);
        List<String> commands = readTexts(in);
        List<String> channels = readTexts(in);
        List<KeyPattern> keys = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            keys.add(new KeyPattern(readText(in), in.readBoolean(), in.readBoolean()));
        }
        return new User(name, epoch, isEnabled, acceptsAnyPassword, passwords, commands, List.copyOf(keys), channels);
    }

    private static void write(DataOutputStream out, List<String> texts) throws IOException {
        out.writeInt(texts.size());
        for (String text : texts) {
            write(out, text);
        }
    }

    private static void write(DataOutputStream out, String text) throws IOException {
        out.writeInt(text.length());
        out.writeBytes(text);
    }

    private static List<String> readTexts(DataInputStream in) throws IOException {
        List<String> texts = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            texts.add(readText(in));
        }
        return List.copyOf(texts);
    }

    private static String readText(DataInputStream in) throws IOException {
        return new String(in.readNBytes(in.readInt()), ISO_8859_1);
    }

    /** Applies changes to a copy of a user. No change fails: one that does not fit the present state has no effect. */
    public static final class Editor {
        private final User original;
        private final Set<String> passwords;

        /** Whether each command or category is allowed, in the order of the rules. */
        private final Map<String, Boolean> commands = new LinkedHashMap<>();

        private final Map<String, KeyPattern> keys = new LinkedHashMap<>();
        private final Set<String> channels;
        private boolean isEnabled;
        private boolean acceptsAnyPassword;

        private Editor(User user) {
            original = user;
            isEnabled = user.isEnabled;
            acceptsAnyPassword = user.acceptsAnyPassword;
            passwords = new LinkedHashSet<>(user.passwords);
            channels = new LinkedHashSet<>(user.channels);
            user.commands.forEach(rule -> commands.put(rule.substring(1), rule.startsWith("+")));
            user.keys.forEach(pattern -> keys.put(pattern.glob, pattern));
        }

        public void apply(UserChange change) {
            String operand = change.operand();
            switch (change.kind()) {
                case ENABLE -> isEnabled = true;
                case DISABLE -> isEnabled = false;
                case ACCEPT_ANY_PASSWORD -> clearPasswords(true);
                case CLEAR_PASSWORDS -> clearPasswords(false);
                case ADD_PASSWORD -> {
                    acceptsAnyPassword = false;
                    passwords.add(operand);
                }
                case REMOVE_PASSWORD -> passwords.remove(operand);
                case ALLOW -> addRule(operand, true);
                case DENY -> addRule(operand, false);
                case CLEAR_KEYS -> keys.clear();
                case READ_KEYS -> addKeys(new KeyPattern(operand, true, false));
                case WRITE_KEYS -> addKeys(new KeyPattern(operand, false, true));
                case CLEAR_CHANNELS -> channels.clear();
                case ADD_CHANNELS -> addChannels(operand);
            }
        }

        public Set<String> passwords() {
            return Collections.unmodifiableSet(passwords);
        }

        public boolean hasAllKeys() {
            return KeyPattern.ALL.equals(keys.get(EVERYTHING));
        }

        public boolean hasAllChannels() {
            return channels.contains(EVERYTHING);
        }

        /** @param index of the command in the log */
        public User build(long index) {
            List<String> rules = new ArrayList<>();
            commands.forEach((name, isAllowed) -> rules.add((isAllowed ? "+" : "-") + name));
            return new User(
                    original.name,
                    original.isEnabled && !isEnabled ? index : original.epoch,
                    isEnabled,
                    acceptsAnyPassword,
                    List.copyOf(passwords),
                    List.copyOf(rules),
                    List.copyOf(keys.values()),
                    List.copyOf(channels));
        }

        private void clearPasswords(boolean acceptsAny) {
            passwords.clear();
            acceptsAnyPassword = acceptsAny;
        }

        /** A rule replaces an earlier one for the same name, so repeating a command does not make the list grow. */
        private void addRule(String name, boolean isAllowed) {
            if (name.equals(ALL_COMMANDS)) {
                commands.clear();
            }
            commands.remove(name);
            commands.put(name, isAllowed);
        }

        private void addKeys(KeyPattern added) {
            keys.merge(added.glob, added, (a, b) -> new KeyPattern(a.glob, a.reads || b.reads, a.writes || b.writes));
            if (hasAllKeys()) {
                keys.keySet().removeIf(glob -> !glob.equals(EVERYTHING));
            }
        }

        private void addChannels(String pattern) {
            channels.add(pattern);
            if (hasAllChannels()) {
                channels.removeIf(glob -> !glob.equals(EVERYTHING));
            }
        }
    }
}
