package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.api.Identity.Role;
import io.balsa.redis.CommandCategories.Entry;
import io.balsa.redis.CommandCategories.KeyUse;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Glob;
import io.balsa.redis.store.User;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** What a user's rules and a certificate's role allow together. Immutable; any thread. */
final class Permissions {
    private final User user;
    private final Role role;
    private final BitSet allowedCommands = new BitSet();
    private final boolean isUnrestricted;

    /** @param role of the client certificate; {@link Role#OPERATE} if there is none */
    Permissions(User user, Role role) {
        this.user = user;
        this.role = role;
        for (String rule : user.commands()) {
            String subject = rule.substring(1);
            for (Entry command : CommandCategories.all()) {
                if (command.isCoveredBy(subject)) {
                    allowedCommands.set(command.id(), rule.startsWith("+"));
                }
            }
        }
        isUnrestricted = role == Role.OPERATE
                && allowedCommands.cardinality() == CommandCategories.all().size()
                && user.hasAllKeys()
                && user.hasAllChannels();
    }

    boolean areOf(User otherUser, Role otherRole) {
        return user.equals(otherUser) && role == otherRole;
    }

    boolean isUnrestricted() {
        return isUnrestricted;
    }

    /** @param words as many as the command takes */
    @Nullable
    Denial check(CommandSpec spec, Arguments words) {
        Entry command = CommandCategories.find(spec, words);
        if (command == null) {
            return Denial.of(
                    ErrorText.unknownSubcommand(words.shown(1, 64), spec.name().toUpperCase(Locale.ROOT)));
        }
        if (!role.includes(command.role())) {
            return Denial.ofRole(role, command.name(), command.role());
        }
        if (!allowedCommands.get(command.id())) {
            return Denial.ofCommand(command.name());
        }
        if (!user.hasAllKeys() && !allowKeys(command, spec.keys().of(words), words)) {
            return Denial.KEY;
        }
        return user.hasAllChannels() || allowChannels(spec, words) ? null : Denial.CHANNEL;
    }

    /** As in Redis, a pattern of PSUBSCRIBE must be literally one of the user's. */
    boolean allowChannel(String name, boolean isPattern) {
        if (user.hasAllChannels()) {
            return true;
        }
        if (isPattern) {
            return user.channels().contains(name);
        }
        byte[] channel = name.getBytes(ISO_8859_1);
        return user.channels().stream().anyMatch(pattern -> matches(pattern, channel));
    }

    private boolean allowKeys(Entry command, List<byte[]> keys, Arguments words) {
        for (int i = 0; i < keys.size(); i++) {
            if (!allowKey(keys.get(i), i == 0 ? command.firstKey(words) : command.otherKeys())) {
                return false;
            }
        }
        return true;
    }

    private boolean allowKey(byte[] key, KeyUse use) {
        for (User.KeyPattern pattern : user.keys()) {
            if ((pattern.reads() || !use.reads) && (pattern.writes() || !use.writes) && matches(pattern.glob(), key)) {
                return true;
            }
        }
        return false;
    }

    private boolean allowChannels(CommandSpec spec, Arguments words) {
        int last = switch (spec.name()) {
            case "publish" -> 1;
            case "subscribe", "psubscribe" -> words.count() - 1;
            default -> 0;
        };
        for (int i = 1; i <= last; i++) {
            if (!allowChannel(new String(words.copy(i), ISO_8859_1), spec.name().equals("psubscribe"))) {
                return false;
            }
        }
        return true;
    }

    private static boolean matches(String pattern, byte[] name) {
        return Glob.of(pattern.getBytes(ISO_8859_1)).matches(name);
    }
}
