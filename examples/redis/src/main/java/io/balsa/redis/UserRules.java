package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.redis.store.User;
import io.balsa.redis.store.UserChange;
import io.balsa.redis.store.UserChange.Kind;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates the rules of one ACL SETUSER into changes for the log. The changes contain hashes, never passwords. */
final class UserRules {
    private static final String SYNTAX = "Syntax error";
    private static final Pattern KEYS = Pattern.compile("(?:%([RWrw]+))?~([^\\s\\x00]*)");
    private static final Pattern CHANNELS = Pattern.compile("&([^\\s\\x00]*)");
    private static final int SHOWN_LENGTH = 128;

    private final User.Editor user;
    private final Passwords passwords;
    private final BooleanSupplier isAbandoned;
    private final List<UserChange> changes = new ArrayList<>();

    /** A rule is invalid. The message is the reply. */
    @SuppressWarnings("serial") // Never leaves its thread.
    static final class InvalidRule extends Exception {
        InvalidRule(String rule, String reason) {
            super("ERR Error in ACL SETUSER modifier '" + shown(rule) + "': " + reason, null, false, false);
        }

        /** Unlike Redis, leaves out passwords and hashes: clients write errors to their logs. */
        private static String shown(String rule) {
            return "><#!".indexOf(rule.charAt(0)) >= 0
                    ? rule.charAt(0) + "..."
                    : rule.substring(0, Math.min(rule.length(), SHOWN_LENGTH));
        }
    }

    /** @param user before the first rule */
    UserRules(User user, Passwords passwords, BooleanSupplier isAbandoned) {
        this.user = user.edit();
        this.passwords = passwords;
        this.isAbandoned = isAbandoned;
    }

    List<UserChange> changes() {
        return changes;
    }

    /** @param rule one character per byte */
    void add(String rule) throws InvalidRule {
        switch (rule.toLowerCase(Locale.ROOT)) {
            case "on" -> change(Kind.ENABLE, "");
            case "off" -> change(Kind.DISABLE, "");
            case "nopass" -> change(Kind.ACCEPT_ANY_PASSWORD, "");
            case "resetpass" -> change(Kind.CLEAR_PASSWORDS, "");
            case "allcommands" -> change(Kind.ALLOW, User.ALL_COMMANDS);
            case "nocommands" -> change(Kind.DENY, User.ALL_COMMANDS);
            case "allkeys", "~*" -> {
                change(Kind.READ_KEYS, User.EVERYTHING);
                change(Kind.WRITE_KEYS, User.EVERYTHING);
            }
            case "resetkeys" -> change(Kind.CLEAR_KEYS, "");
            case "allchannels", "&*" -> change(Kind.ADD_CHANNELS, User.EVERYTHING);
            case "resetchannels" -> change(Kind.CLEAR_CHANNELS, "");
            case "reset" -> {
                for (String part : List.of("resetpass", "resetkeys", "resetchannels", "off", "nocommands")) {
                    add(part);
                }
            }
            // Redis lists the payload flags with its users. They concern RESTORE, which does not exist here.
            case "", "sanitize-payload", "skip-sanitize-payload", "clearselectors" -> {}
            default -> addWithOperand(rule, rule.substring(1));
        }
    }

    private void addWithOperand(String rule, String operand) throws InvalidRule {
        switch (rule.charAt(0)) {
            case '>' -> change(Kind.ADD_PASSWORD, passwords.hash(digest(operand), user.passwords(), isAbandoned));
            case '<' -> removePassword(rule, digest(operand));
            case '#' -> change(Kind.ADD_PASSWORD, requireHash(rule, operand));
            case '!' -> removePassword(rule, requireHash(rule, operand));
            case '+' -> change(Kind.ALLOW, requireCommand(rule, operand));
            case '-' -> change(Kind.DENY, requireCommand(rule, operand));
            case '~', '%' -> addKeys(rule);
            case '&' -> addChannels(rule);
            case '(' -> throw new InvalidRule(rule, "Selectors are not supported. Create a user for each set of rules");
            default -> throw new InvalidRule(rule, SYNTAX);
        }
    }

    private void removePassword(String rule, String hash) throws InvalidRule {
        List<String> found = PasswordHash.isDigest(hash)
                ? passwords.findAll(hash, user.passwords(), isAbandoned)
                : user.passwords().stream().filter(hash::equals).toList();
        if (found.isEmpty()) {
            throw new InvalidRule(rule, "The password you are trying to remove from the user does not exist");
        }
        found.forEach(stored -> change(Kind.REMOVE_PASSWORD, stored));
    }

    private void addKeys(String rule) throws InvalidRule {
        if (user.hasAllKeys()) {
            throw afterEverything(rule, "keys", "patterns");
        }
        Matcher parts = KEYS.matcher(rule);
        if (!parts.matches()) {
            throw new InvalidRule(rule, SYNTAX);
        }
        String flags = parts.group(1) == null ? "RW" : parts.group(1).toUpperCase(Locale.ROOT);
        if (flags.contains("R")) {
            change(Kind.READ_KEYS, parts.group(2));
        }
        if (flags.contains("W")) {
            change(Kind.WRITE_KEYS, parts.group(2));
        }
    }

    private void addChannels(String rule) throws InvalidRule {
        if (user.hasAllChannels()) {
            throw afterEverything(rule, "channels", "channels");
        }
        if (!CHANNELS.matcher(rule).matches()) {
            throw new InvalidRule(rule, SYNTAX);
        }
        change(Kind.ADD_CHANNELS, rule.substring(1));
    }

    private void change(Kind kind, String operand) {
        UserChange change = new UserChange(kind, operand);
        user.apply(change);
        changes.add(change);
    }

    private static String digest(String password) {
        return PasswordHash.digest(password.getBytes(ISO_8859_1));
    }

    private static String requireHash(String rule, String hash) throws InvalidRule {
        if (!PasswordHash.isDigest(hash) && PasswordHash.saltOf(hash) == null) {
            throw new InvalidRule(
                    rule,
                    "The password hash must be exactly 64 characters and contain only lowercase hexadecimal"
                            + " characters");
        }
        return hash;
    }

    private static String requireCommand(String rule, String name) throws InvalidRule {
        String subject = name.toLowerCase(Locale.ROOT);
        if (!CommandCategories.isKnown(subject)) {
            throw new InvalidRule(rule, "Unknown command or category name in ACL");
        }
        return subject;
    }

    private static InvalidRule afterEverything(String rule, String things, String list) {
        return new InvalidRule(
                rule,
                "Adding a pattern after the * pattern (or the 'all" + things + "' flag) is not valid and does not have"
                        + " any effect. Try 'reset" + things + "' to start with an empty list of " + list);
    }
}
