package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.balsa.api.Reason;
import io.balsa.redis.resp.Arguments;
import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;
import io.balsa.redis.store.User;
import io.balsa.redis.store.UserChange;
import io.balsa.redis.store.Users;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** ACL and its subcommands. Those that read or change users are linearizable. */
final class AclCommand {
    static final List<CommandSpec> ALL = List.of(new CommandSpec(
            "acl",
            -2,
            List.of("noscript"),
            CommandSpec.Keys.NONE,
            new CommandSpec.Doc("server", "6.0.0", "Manages the users of the cluster."),
            AclCommand::acl));

    private static final Pattern NAME = Pattern.compile("[^\\s\\x00]*");

    private static final List<String> HELP = List.of(
            "ACL <subcommand> [<arg> ...]. Subcommands are:",
            "SETUSER <username> [<rule> ...]",
            "DELUSER <username> [<username> ...]",
            "GETUSER <username>, LIST, USERS",
            "WHOAMI",
            "CAT [<category>]");

    private AclCommand() {}

    private static void acl(Call call) {
        Arguments words = call.arguments;
        String name = words.text(1).toUpperCase(Locale.ROOT);
        boolean fits = switch (name) {
            case "SETUSER", "DELUSER" -> words.count() >= 3;
            case "GETUSER" -> words.count() == 3;
            case "LIST", "USERS", "WHOAMI", "HELP" -> words.count() == 2;
            default -> true;
        };
        if (!fits) {
            call.error(ErrorText.arity("acl|" + name.toLowerCase(Locale.ROOT)));
            return;
        }
        switch (name) {
            case "SETUSER" -> withUsers(call, true, AclCommand::set);
            case "DELUSER" -> withUsers(call, true, AclCommand::delete);
            case "GETUSER" -> withUsers(call, false, AclCommand::get);
            case "LIST" -> withUsers(call, false, AclCommand::list);
            case "USERS" -> withUsers(call, false, AclCommand::names);
            case "WHOAMI" -> bulk(call.reply(), call.access.name());
            case "CAT" -> categories(call);
            case "HELP" -> HELP.forEach(call.reply().array(HELP.size())::status);
            default -> call.error(ErrorText.unknownSubcommand(words.shown(1, 64), "ACL"));
        }
    }

    /** Catches up with the cluster first. That may take the permission away, so it is checked again. */
    private static void withUsers(Call call, boolean isWrite, BiConsumer<Call, Users> action) {
        Reason reason = call.node.access().lease().renew(call);
        Denial denial = call.access.check(ALL.getFirst(), call.arguments);
        if (reason != null) {
            call.error(call.node.redirection().notApplied(reason, isWrite));
        } else if (denial != null) {
            call.error(denial.reply());
        } else {
            action.accept(call, call.users());
        }
    }

    private static void set(Call call, Users users) {
        String name = word(call, 2);
        if (!NAME.matcher(name).matches()) {
            call.error("ERR Usernames can't contain spaces or null characters");
            return;
        }
        User before = Objects.requireNonNullElse(users.find(name), User.named(name, 0));
        UserRules rules = new UserRules(before, call.node.access().passwords(), call.queue::isAbandoned);
        try {
            for (int i = 3; i < call.arguments.count(); i++) {
                rules.add(word(call, i));
            }
        } catch (UserRules.InvalidRule e) {
            call.error(String.valueOf(e.getMessage()));
            return;
        }
        RequestEncoder request = call.request(Operation.SET_USER);
        call.with(2);
        request.putVarint(rules.changes().size());
        for (UserChange change : rules.changes()) {
            request.putByte(change.kind().code()).putBlob(change.operand().getBytes(ISO_8859_1));
        }
        call.changeUsers(changed -> changed.change(name, rules.changes(), 0));
    }

    private static void delete(Call call, Users users) {
        List<String> names = IntStream.range(2, call.arguments.count())
                .mapToObj(i -> word(call, i))
                .toList();
        if (names.contains(users.defaultUser().name())) {
            call.error("ERR The 'default' user cannot be removed");
            return;
        }
        call.request(Operation.DELETE_USERS);
        call.withList(2, 1).changeUsers(changed -> names.forEach(changed::delete));
    }

    private static void get(Call call, Users users) {
        User user = users.find(word(call, 2));
        ReplyWriter reply = call.reply();
        if (user == null) {
            reply.nil();
            return;
        }
        List<String> flags = flags(user);
        reply.map(6).bulk("flags").set(flags.size());
        flags.forEach(reply::bulk);
        array(reply.bulk("passwords"), user.passwords());
        bulk(reply.bulk("commands"), String.join(" ", user.commands()));
        bulk(reply.bulk("keys"), keys(user));
        bulk(reply.bulk("channels"), channels(user));
        reply.bulk("selectors").array(0);
    }

    private static void list(Call call, Users users) {
        array(call.reply(), users.all().stream().map(AclCommand::describe).toList());
    }

    private static void names(Call call, Users users) {
        array(call.reply(), users.all().stream().map(User::name).toList());
    }

    private static void categories(Call call) {
        Arguments words = call.arguments;
        if (words.count() == 2) {
            array(call.reply(), CommandCategories.CATEGORIES);
            return;
        }
        String category = word(call, 2).toLowerCase(Locale.ROOT);
        if (words.count() > 3) {
            call.error("ERR unknown subcommand or wrong number of arguments for '" + words.shown(1, 64)
                    + "'. Try ACL HELP.");
        } else if (!CommandCategories.CATEGORIES.contains(category)) {
            call.error("ERR Unknown category '" + words.shown(2, 128) + "'");
        } else {
            array(
                    call.reply(),
                    CommandCategories.all().stream()
                            .filter(command -> command.categories().contains(category))
                            .map(CommandCategories.Entry::name)
                            .sorted()
                            .toList());
        }
    }

    /** As rules from which ACL SETUSER creates the same user. */
    private static String describe(User user) {
        List<String> parts = new ArrayList<>(flags(user));
        user.passwords().forEach(hash -> parts.add("#" + hash));
        parts.add(keys(user));
        parts.add(user.hasAllChannels() ? "" : "resetchannels");
        parts.add(channels(user));
        parts.addAll(user.commands());
        parts.removeIf(String::isEmpty);
        return "user " + user.name() + " " + String.join(" ", parts);
    }

    private static List<String> flags(User user) {
        String state = user.isEnabled() ? "on" : "off";
        return user.acceptsAnyPassword() ? List.of(state, "nopass") : List.of(state);
    }

    private static String keys(User user) {
        return user.keys().stream()
                .map(keys -> (!keys.writes() ? "%R~" : !keys.reads() ? "%W~" : "~") + keys.glob())
                .collect(Collectors.joining(" "));
    }

    private static String channels(User user) {
        return user.channels().stream().map(pattern -> "&" + pattern).collect(Collectors.joining(" "));
    }

    private static String word(Call call, int i) {
        return new String(call.arguments.copy(i), ISO_8859_1);
    }

    private static void array(ReplyWriter reply, List<String> texts) {
        reply.array(texts.size());
        texts.forEach(text -> bulk(reply, text));
    }

    private static void bulk(ReplyWriter reply, String text) {
        reply.bulk(text.getBytes(ISO_8859_1), 0, text.length());
    }
}
