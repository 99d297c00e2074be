package io.balsa.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.balsa.api.Reason;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.Users;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** AUTH and ACL beyond the transcript {@code users.txt}: passwords, open connections, transactions and nodes that lag. */
class UsersTest {
    private static final String WRONG = "-WRONGPASS invalid username-password pair or user is disabled.";
    private static final String NOAUTH = "-NOAUTH Authentication required.";

    private final List<Conversation> opened = new ArrayList<>();
    private Served served;
    private Conversation admin;

    @BeforeEach
    void start() throws IOException {
        served = new Served();
        admin = connect();
    }

    @AfterEach
    void stop() throws Exception {
        for (Conversation conversation : opened) {
            conversation.close();
        }
        served.close();
    }

    private Conversation connect() throws IOException {
        opened.add(new Conversation(served.port()));
        return opened.getLast();
    }

    /** A connection of the new user u. */
    private Conversation logIn(String rules) throws IOException {
        assertThat(admin.ask("acl setuser u on >secret " + rules)).isEqualTo("+OK");
        Conversation user = connect();
        assertThat(user.ask("auth u secret")).isEqualTo("+OK");
        return user;
    }

    @Test
    void everyCommandHasCategories() {
        Set<String> withCategories = CommandCategories.all().stream()
                .map(command -> command.name().replaceFirst("\\|.*", ""))
                .collect(Collectors.toSet());
        assertThat(withCategories)
                .containsExactlyInAnyOrderElementsOf(CommandTable.all().specs().stream()
                        .map(CommandSpec::name)
                        .toList());
        assertThat(CommandCategories.all())
                .allMatch(command -> CommandCategories.CATEGORIES.containsAll(command.categories()));
    }

    @Test
    void neitherAPasswordNorItsDigestEntersTheLog() throws IOException {
        List<String> log = new CopyOnWriteArrayList<>();
        served.node.fate = request -> {
            log.add(new String(request, ISO_8859_1));
            return null;
        };
        assertThat(admin.ask("acl setuser u on >first-secret")).isEqualTo("+OK");
        assertThat(admin.askAll("multi", "acl setuser u >second-secret", "acl setuser u <first-secret", "exec"))
                .isEqualTo("[+OK, +OK]");

        assertThat(connect().ask("auth u first-secret")).isEqualTo(WRONG);
        assertThat(connect().ask("auth u second-secret")).isEqualTo("+OK");
        assertThat(String.join("", log))
                .contains("pbkdf2-sha256$1000$")
                .doesNotContain("secret", digest("first-secret"), digest("second-secret"));
    }

    @Test
    void errorsAndTheLogShowNoPassword() throws IOException {
        try (LoggedLines log = new LoggedLines()) {
            admin.ask("acl setuser u on >secret");
            for (String rule : List.of("<hunter2", "#hunter2", "!hunter2")) {
                assertThat(admin.ask("acl setuser u " + rule))
                        .startsWith("-ERR Error in ACL SETUSER modifier '" + rule.charAt(0) + "...': The password")
                        .doesNotContain("hunter2");
            }
            for (int i = 0; i < 5; i++) {
                assertThat(admin.ask("auth u hunter2")).isEqualTo(WRONG);
                assertThat(admin.ask("auth hunter2 u")).isEqualTo(WRONG);
            }
            assertThat(log.containing("wrong password for user u")).hasSize(1);
            assertThat(log.containing("unknown user")).hasSize(1);
            assertThat(log.containing("hunter2")).isEmpty();
            assertThat(admin.ask("info stats")).contains("acl_access_denied_auth:10");
        }
    }

    @Test
    void aPasswordIsStoredOnceAndSaltedPerUser() throws IOException {
        admin.askAll("acl setuser a >same >same", "acl setuser a >same", "acl setuser b >same");
        List<String> ofA = passwordsOf("a");
        assertThat(ofA).hasSize(1).doesNotContainAnyElementsOf(passwordsOf("b"));
    }

    @Test
    void aPasswordCanBeRemovedInEitherForm() throws IOException {
        admin.ask("acl setuser u on >a >b #" + digest("b") + " #" + digest("c") + " \">\\x00\"");
        assertThat(admin.ask("acl setuser u !" + digest("a") + " <b <c")).isEqualTo("+OK");
        assertThat(passwordsOf("u")).hasSize(1);
        assertThat(connect().ask("auth u \"\\x00\"")).isEqualTo("+OK");
        assertThat(connect().ask("auth u \"\"")).isEqualTo(WRONG);
    }

    @Test
    void aRemovedPasswordIsRefusedAlthoughItWasCached() throws IOException {
        Conversation user = logIn("allcommands");
        admin.ask("acl setuser u >next <secret");
        assertThat(connect().ask("auth u secret")).isEqualTo(WRONG);
        assertThat(user.ask("acl whoami")).as("rotation keeps connections").isEqualTo("u");
    }

    @Test
    void theListRecreatesAUser() throws IOException {
        admin.ask("acl setuser u on >secret %R~a* ~b &c +@read -keys +config|get");
        String before = admin.ask("acl list");
        String rules = before.substring(before.indexOf("user u ") + "user u ".length(), before.length() - 1);
        assertThat(admin.askAll("acl deluser u", "acl setuser u " + rules, "acl list"))
                .isEqualTo(before);
        assertThat(connect().ask("hello 3 auth u secret setname me")).contains("proto, :3");
    }

    @Test
    void anInvalidRuleChangesNothing() throws IOException {
        assertThat(admin.ask("acl setuser u on nopass \"(+get ~a)\"")).contains("Selectors are not supported");
        assertThat(admin.ask("acl setuser u on nopass +nothing")).startsWith("-ERR");
        assertThat(admin.ask("acl users")).isEqualTo("[default]");
    }

    @Test
    void aFailedHelloChangesNothing() throws IOException {
        Conversation user = logIn("allcommands");
        assertThat(user.ask("hello 3 setname other auth u wrong")).isEqualTo(WRONG);
        assertThat(user.ask("client info")).contains(" name= ", " user=u ", " resp=2");
    }

    @Test
    void changedRulesApplyToOpenConnections() throws IOException {
        Conversation user = logIn("+get ~a");
        assertThat(user.ask("get a")).isEqualTo("nil");
        admin.ask("acl setuser u resetkeys ~b");
        assertThat(user.ask("get a")).startsWith("-NOPERM");
        assertThat(user.ask("get b")).isEqualTo("nil");
    }

    @Test
    void connectionsOfADeletedOrDisabledUserEndEvenIfItComesBack() throws IOException {
        Conversation deleted = logIn("allcommands");
        admin.askAll("multi", "acl deluser u", "acl setuser u on >secret allcommands", "exec");
        assertThat(deleted.ask("ping")).isIn("-" + Denial.REVOKED.reply(), Conversation.CLOSED);
        assertThat(deleted.receive()).isEqualTo(Conversation.CLOSED);

        Conversation idle = logIn("");
        admin.askAll("acl setuser u off", "acl setuser u on");
        assertThat(idle.receive()).isEqualTo(Conversation.CLOSED);
    }

    @Test
    void anonymousConnectionsLoseAccessWhenTheDefaultUserGetsAPassword() throws IOException {
        Conversation anonymous = connect();
        assertThat(anonymous.askAll("auth default anything", "set a 1")).isEqualTo("+OK");
        assertThat(admin.ask("acl setuser default >secret")).isEqualTo("+OK");
        assertThat(anonymous.ask("get a")).isEqualTo(NOAUTH);
        assertThat(anonymous.askAll("auth secret", "get a")).isEqualTo("1");
        assertThat(anonymous.askAll("reset", "get a")).isEqualTo(NOAUTH);
    }

    @Test
    void aSubscriberHearsNothingAfterItLostTheChannel() throws IOException {
        Conversation user = logIn("+@pubsub &news");
        user.ask("subscribe news");
        admin.askAll("acl setuser u &other", "publish news before");
        assertThat(user.receive()).isEqualTo("[message, news, before]");
        admin.askAll("acl setuser u resetchannels", "publish news after");
        assertThat(user.receive()).isEqualTo(Conversation.CLOSED);
    }

    @Test
    void queuedCommandsAreCheckedAgainAtExec() throws IOException {
        String changed = "-NOPERM ACLs rules changed between the moment the transaction was accumulated and the EXEC"
                + " call. This command is no longer allowed for the following reason: no permission to ";
        String keys = changed + "touch the specified keys";
        String command = changed + "execute the command or subcommand";
        Conversation user = logIn("allcommands ~a ~b");
        user.askAll("multi", "set a 1", "set b 1", "incr b");
        admin.ask("acl setuser u resetkeys ~b -incr");
        assertThat(user.ask("exec")).isEqualTo(List.of(keys, "+OK", command).toString());

        admin.ask("acl setuser u ~a");
        user.askAll("multi", "set a 2", "eval \"return redis.call('set', 'b', 2)\" 0");
        admin.ask("acl setuser u resetkeys ~b -eval");
        assertThat(user.ask("exec")).isEqualTo(List.of(keys, command).toString());
        assertThat(admin.ask("mget a b")).isEqualTo("[nil, 1]");
    }

    @Test
    void aTransactionSeesItsOwnChangesOfUsersAndMakesNoneIfItFails() throws IOException {
        assertThat(admin.askAll("multi", "acl setuser u >a", "acl setuser u <a", "acl users", "exec"))
                .isEqualTo("[+OK, +OK, [default, u]]");
        admin.askAll("watch k", "set k 1", "multi", "acl deluser u");
        assertThat(admin.ask("exec")).isEqualTo("nil");
        assertThat(admin.askAll("multi", "acl deluser u", "eval \"return 1\" 0", "exec"))
                .startsWith("-ERR acl is not supported in a transaction with a script");
        assertThat(admin.ask("acl users")).isEqualTo("[default, u]");
    }

    @Test
    void aScriptThatIsRefusedACommandWritesNothing() throws IOException {
        Conversation user = logIn("allcommands ~a");
        assertThat(user.ask("eval \"redis.call('set', 'a', 1) redis.call('set', 'b', 1)\" 0"))
                .startsWith("-ERR The user executing the script can't access");
        assertThat(admin.ask("dbsize")).isEqualTo(":0");
    }

    @Test
    void comparingAValueNeedsPermissionToReadIt() throws IOException {
        Conversation user = logIn("allcommands %W~k");
        assertThat(user.ask("set k get")).isEqualTo("+OK");
        for (String command : List.of("set k v ifeq guess", "set k v ifdne 0", "delex k ifne guess", "digest k")) {
            assertThat(user.ask(command)).as(command).startsWith("-NOPERM");
        }
        assertThat(user.ask("delex k")).isEqualTo(":1");
    }

    @Test
    void anotherSpellingOfASubcommandIsTheSameSubcommand() throws IOException {
        Conversation user = logIn("+client -client|list");
        assertThat(user.ask("client id")).startsWith(":");
        // The upper case of a dotless i is I.
        assertThat(user.ask("client \"l\\xc4\\xb1st\"")).contains("no permissions to run the 'client|list' command");
        assertThat(user.ask("client kill x")).startsWith("-ERR unknown subcommand 'kill'");
    }

    @Test
    void usersCannotBeChangedWhileAMemberIsOlder() throws Exception {
        try (Served mixed = Served.knowing(Operation.versionOf(Operation.SET_USER) - 1)) {
            assertThat(mixed.say("acl setuser u", "multi", "set a 1", "acl setuser u", "exec", "acl users", "dbsize"))
                    .matches("(?s)-TRYAGAIN .*QUEUED\r\n-TRYAGAIN [^\r]*\r\n\\*1\r\n\\$7\r\ndefault\r\n:0\r\n");
        }
    }

    @Test
    void anUnknownOutcomeIsReported() throws IOException {
        served.node.fate = request -> new OneNode.Fate(true, Reason.LEADER_LOST);
        assertThat(admin.ask("acl setuser u")).startsWith("-UNKNOWN outcome");
    }

    @Test
    void aRestartedNodeTouchesNoDataBeforeItKnowsTheUsers() throws IOException {
        admin.ask("acl setuser default >secret");
        served.node.pause();
        served.node.staleUsers = Users.INITIAL;
        served.restart();
        await().until(() -> served.node.waitingQueries() == 1);

        Conversation early = connect();
        assertThat(early.ask("ping")).isEqualTo("+PONG");
        early.send("set a 1");
        await().until(() -> served.node.waitingQueries() == 2);
        served.node.paused = false;
        assertThat(early.receive()).isEqualTo(NOAUTH);
        assertThat(served.node.store.keyspace().keys()).isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"client list", "bgsave", "acl list", "config get *", "script flush", "pubsub channels"})
    void aRestartedNodeIsNotAdministeredBeforeItKnowsTheUsers(String command) throws IOException {
        admin.ask("acl setuser default >secret");
        served.node.pause();
        served.node.staleUsers = Users.INITIAL;
        served.restart();
        await().until(() -> served.node.waitingQueries() == 1);

        Conversation early = connect();
        assertThat(early.ask("info raft")).contains("node_id:1");
        early.send(command);
        await().until(() -> served.node.waitingQueries() == 2);
        served.node.paused = false;
        assertThat(early.receive()).isEqualTo(NOAUTH);
    }

    @Test
    void aNodeThatLagsRefusesARemovedPassword() throws IOException {
        logIn("");
        Users before = served.node.users();
        admin.ask("acl setuser u resetpass");
        served.node.staleUsers = before;
        assertThat(connect().ask("auth u secret")).isEqualTo(WRONG);
    }

    @Test
    void aNodeThatCannotConfirmItsUsersStopsForwardingWrites() throws Exception {
        AccessConfig usual = Served.ACCESS;
        AccessConfig impatient = new AccessConfig(
                usual.clientCertificates(),
                usual.isProtected(),
                usual.maxUnauthenticated(),
                usual.maxUnauthenticatedBytes(),
                usual.authenticationTimeoutNs(),
                TimeUnit.MILLISECONDS.toNanos(10),
                usual.passwordIterations());
        try (Served cutOff = new Served(impatient, null);
                Conversation client = new Conversation(cutOff.port())) {
            assertThat(client.ask("set a 1")).isEqualTo("+OK");
            cutOff.node.congested.set(Integer.MAX_VALUE);
            await().until(() -> client.ask("set a 2"), reply -> reply.matches("-BUSY .*nothing was written"));
            assertThat(client.askAll("multi", "flushall", "exec")).startsWith("-BUSY");
            assertThat(client.ask("auth default x")).startsWith("-BUSY");
            assertThat(client.ask("client list")).startsWith("-BUSY");
            assertThat(client.ask("client setname a")).isEqualTo("+OK");
            assertThat(client.ask("cluster myid")).doesNotStartWith("-");
            assertThat(client.ask("info raft")).contains("node_id:1");
            cutOff.node.congested.set(0);
            assertThat(client.ask("exists a")).isEqualTo(":1");
        }
    }

    private List<String> passwordsOf(String name) {
        return Objects.requireNonNull(served.node.users().find(name)).passwords();
    }

    private static String digest(String password) {
        return PasswordHash.digest(password.getBytes(ISO_8859_1));
    }
}
