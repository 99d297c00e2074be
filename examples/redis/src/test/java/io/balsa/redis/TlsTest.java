package io.balsa.redis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import io.balsa.api.Identity.Role;
import io.balsa.api.Member;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.security.Credentials;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.redis.AccessConfig.ClientCertificates;
import io.balsa.redis.store.Operation;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** TLS, modes and client certificates on the Redis port. */
class TlsTest {
    private static final String NOAUTH = "-NOAUTH Authentication required.";

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final LoggedLines log = open(new LoggedLines());

    @TempDir
    Path directory;

    private TestCertificates authority;
    private Issued own;

    @BeforeEach
    void issue() {
        authority = new TestCertificates(directory, "shop");
        own = authority.member(1);
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable closeable : opened) {
            closeable.close();
        }
    }

    private <T extends AutoCloseable> T open(T closeable) {
        opened.push(closeable);
        return closeable;
    }

    private Served serve(String mode) throws IOException {
        return open(new Served(Served.ACCESS, open(Credentials.open(own.config(mode)))));
    }

    private Conversation connect(Served served, SSLContext tls) throws IOException {
        return open(new Conversation(served.port(), tls));
    }

    private Conversation connect(Served served, Role role) throws IOException {
        return connect(served, authority.client("app", role).context());
    }

    private SSLContext anonymous() {
        return Trust.only(own.authorities());
    }

    /** The reply, or that the connection failed. The server refuses a certificate only after the client's part of the handshake. */
    private String attempt(Served served, SSLContext tls) {
        try {
            return connect(served, tls).ask("set k v");
        } catch (IOException e) {
            return Conversation.CLOSED;
        }
    }

    private void awaitLogged(String text) {
        await().until(() -> !log.containing(text).isEmpty());
    }

    @Test
    void preferTakesBothAndCountsPlainText() throws IOException {
        Served served = serve("prefer");
        assertThat(open(new Conversation(served.port())).ask("set k v")).isEqualTo("+OK");
        Conversation secure = connect(served, anonymous());
        assertThat(secure.ask("get k")).isEqualTo("v");
        assertThat(secure.ask("info clients")).contains("connected_clients:2", "plain_text_clients:1");
    }

    @Test
    void requireRefusesPlainTextWithAnError() throws IOException {
        Served served = serve("require");
        assertThat(served.say("set k v", "ping")).isEqualTo("-" + Denial.PLAIN_TEXT.reply() + "\r\n");
        assertThat(log.containing("plain text refused")).hasSize(1);
        assertThat(served.node.store.keyspace().keys()).isZero();
    }

    @Test
    void switchingToRequireEndsPlainTextAndAnonymousAccess() throws IOException {
        Path file = directory.resolve("node.conf");
        String node = "balsa { node.id = 1, cluster { name = shop, members = [{ id = 1, address = \"a:1\" }] } }";
        TestCertificates.write(file, node + own.hocon("prefer"));
        Credentials credentials = open(Credentials.open(BalsaConfig.load(file)));
        Served served = open(new Served(Served.ACCESS, credentials));
        Conversation plain = open(new Conversation(served.port()));
        Conversation anonymous = connect(served, anonymous());
        Conversation writer = connect(served, Role.WRITE);
        for (Conversation client : List.of(plain, anonymous, writer)) {
            assertThat(client.ask("set k v")).isEqualTo("+OK");
        }

        TestCertificates.write(file, node + own.hocon("require"));
        credentials.reload();
        assertThat(anonymous.ask("get k")).isEqualTo(NOAUTH);
        assertThat(writer.ask("get k")).isEqualTo("v");
        assertThat(plain.receive()).isEqualTo(Conversation.CLOSED);
    }

    @Test
    void offRefusesTlsAndLogsWhy() throws IOException {
        Served served = open(new Served());
        assertThat(attempt(served, anonymous())).isEqualTo(Conversation.CLOSED);
        awaitLogged("the client speaks TLS, and balsa.security.mode is off");
    }

    @Test
    void underRequireOnlyAnOperatorCanCreateTheFirstUser() throws IOException {
        Served served = serve("require");
        Conversation stranger = connect(served, anonymous());
        assertThat(stranger.ask("acl setuser me on nopass allcommands")).isEqualTo(NOAUTH);
        assertThat(stranger.ask("auth default anything")).startsWith("-WRONGPASS");
        assertThat(stranger.ask("hello 3 auth default anything")).startsWith("-WRONGPASS");
        assertThat(stranger.askAll("auth anything", "reset", "get k")).isEqualTo(NOAUTH);
        assertThat(connect(served, Role.WRITE).ask("acl setuser me")).contains("needs the role operate");

        assertThat(connect(served, Role.OPERATE).ask("acl setuser me on >secret +get allkeys"))
                .isEqualTo("+OK");
        assertThat(stranger.askAll("auth me secret", "get k")).isEqualTo("nil");
    }

    @Test
    void aCertificateAdministersANodeThatCannotConfirmItsUsers() throws IOException {
        Served served = serve("require");
        served.node.congested.set(Integer.MAX_VALUE);
        assertThat(connect(served, Role.OPERATE).ask("client list")).contains("user=app");
    }

    @Test
    void aReaderCannotWriteInAnyWay() throws IOException {
        Served served = serve("require");
        Conversation writer = connect(served, Role.WRITE);
        assertThat(writer.ask("set k v")).isEqualTo("+OK");
        assertThat(writer.ask("bgsave")).startsWith("-NOPERM");
        assertThat(writer.ask("config set notify-keyspace-events KEA")).startsWith("-NOPERM");
        connect(served, Role.OPERATE).ask("acl setuser root on >secret allcommands allkeys allchannels");

        Conversation reader = connect(served, Role.READ);
        assertThat(reader.ask("acl whoami")).isEqualTo("app");
        assertThat(reader.ask("eval \"return redis.call('get', 'k')\" 0")).isEqualTo("v");
        assertThat(reader.ask("auth root secret")).isEqualTo("+OK");
        for (String command : List.of("del k", "flushall", "publish c m", "eval \"redis.call('del', 'k')\" 0")) {
            assertThat(reader.ask(command)).as(command).startsWith("-NOPERM the client certificate has the role read");
        }
        assertThat(reader.askAll("multi", "del k", "exec")).startsWith("-EXECABORT");
        assertThat(reader.askAll("reset", "del k")).startsWith("-NOPERM");
        assertThat(reader.ask("get k")).isEqualTo("v");
    }

    @Test
    void wrongCertificatesAreRefusedWithTheirCause() throws IOException {
        Served served = serve("prefer");
        Issued foreign = new TestCertificates(directory, "shop").client("app", Role.OPERATE);
        assertThat(attempt(served, foreign.trust(authority).context())).isEqualTo(Conversation.CLOSED);
        awaitLogged("unknown authority");
        assertThat(attempt(served, authority.expiredClient("app", Role.OPERATE).context()))
                .isEqualTo(Conversation.CLOSED);
        awaitLogged("expired");

        Instant tomorrow = Instant.now().plusSeconds(86_400);
        for (String uri : List.of("balsa://other/client/app/operate", "balsa://shop/member/2", "https://shop/")) {
            assertThat(connect(served, authority.issue(uri, tomorrow).context()).receive())
                    .startsWith("-ERR certificate refused: wrong id");
        }
        assertThat(log.containing("wrong id")).hasSize(1);
        assertThat(served.node.store.keyspace().keys()).isZero();
    }

    @Test
    void aRemovedMemberLosesItsConnection() throws IOException {
        Served served = serve("require");
        List<Member> alone = served.node.members;
        served.node.members = List.of(alone.getFirst(), new Member(2, "localhost:2", 1));
        Conversation member = connect(served, authority.member(2).context());
        assertThat(member.ask("acl users")).isEqualTo("[default]");
        served.node.members = alone;
        assertThat(member.receive()).isEqualTo(Conversation.CLOSED);
    }

    @Test
    void aConnectionEndsWhenItsAuthorityIsNoLongerTrusted() throws IOException {
        TestCertificates former = new TestCertificates(directory, "shop");
        own.trust(authority, former);
        Served served = serve("require");
        Conversation old = connect(
                served, former.client("app", Role.OPERATE).trust(authority).context());
        Conversation current = connect(served, Role.WRITE);
        assertThat(old.ask("set k v")).isEqualTo("+OK");

        own.trust(authority);
        assertThat(old.receive()).isEqualTo(Conversation.CLOSED);
        assertThat(current.ask("get k")).isEqualTo("v");
    }

    @Test
    void aConnectionEndsWhenItsCertificateExpires() throws IOException {
        Served served = serve("require");
        // On a slow machine it has expired before the handshake, with the same end.
        attempt(
                served,
                authority
                        .issue("balsa://shop/client/app/write", Instant.now().plusSeconds(2))
                        .context());
        awaitLogged("expired");
    }

    @Test
    void aCertificateCanBeRequired() throws IOException {
        AccessConfig usual = Served.ACCESS;
        AccessConfig strict = new AccessConfig(
                ClientCertificates.REQUIRED,
                true,
                usual.maxUnauthenticated(),
                usual.maxUnauthenticatedBytes(),
                usual.authenticationTimeoutNs(),
                usual.maxUserStalenessNs(),
                usual.passwordIterations());
        Served served = open(new Served(strict, open(Credentials.open(own.config("require")))));
        assertThat(attempt(served, anonymous())).isEqualTo(Conversation.CLOSED);
        awaitLogged("no certificate");
        assertThat(connect(served, Role.WRITE).ask("set k v")).isEqualTo("+OK");
    }

    @Test
    void olderVersionsOfTlsAreRefused() throws IOException {
        Served served = serve("prefer");
        SSLSocket socket = open((SSLSocket) anonymous().getSocketFactory().createSocket("127.0.0.1", served.port()));
        socket.setEnabledProtocols(new String[] {"TLSv1.2"});
        assertThatIOException().isThrownBy(socket::startHandshake).isInstanceOf(SSLException.class);
        awaitLogged("TLSv1.2");
    }

    @Test
    void newCertificatesApplyToNewConnections() throws IOException {
        Credentials credentials = open(Credentials.open(own.config("require")));
        Served served = open(new Served(Served.ACCESS, credentials));
        SSLContext old = authority.client("app", Role.WRITE).context();
        Conversation before = connect(served, old);
        assertThat(before.ask("set k v")).isEqualTo("+OK");

        TestCertificates next = new TestCertificates(directory, "shop");
        own.replaceWith(next.member(1)).trust(authority, next);
        credentials.reload();
        assertThat(connect(served, next.client("app", Role.READ).context()).ask("get k"))
                .isEqualTo("v");
        assertThat(before.ask("get k")).isEqualTo("v");

        own.trust(next);
        credentials.reload();
        assertThat(attempt(served, old)).as("nor is its session resumed").isEqualTo(Conversation.CLOSED);
    }

    @Test
    void longValuesAndPipelinesPassAndTheStreamEndsCleanly() throws IOException {
        Conversation client = connect(serve("require"), Role.WRITE);
        String value = "0123456789".repeat(40_000);
        assertThat(client.ask("*3\r\n$3\r\nset\r\n$1\r\nk\r\n$" + value.length() + "\r\n" + value))
                .isEqualTo("+OK");
        client.send("incr n\r\n".repeat(2000) + "get k\r\nquit");
        for (int i = 1; i <= 2000; i++) {
            assertThat(client.receive()).isEqualTo(":" + i);
        }
        assertThat(client.receive()).isEqualTo(value);
        assertThat(client.receive()).isEqualTo("+OK");
        assertThat(client.receive()).isEqualTo(Conversation.CLOSED);
    }

    @Test
    void aClosingServerStillAnswersWhatIsInFlight() throws Exception {
        Served served = serve("require");
        Conversation client = connect(served, Role.WRITE);
        assertThat(client.ask("incr n")).isEqualTo(":1");
        served.node.pause();
        client.send("incr n");
        await().until(() -> served.node.isWaiting(Operation.ADD));
        Conversation idle = connect(served, Role.READ);
        idle.ask("ping");
        Thread closing = Thread.ofVirtual().start(served.server::close);
        assertThat(idle.receive()).isEqualTo(Conversation.CLOSED);
        served.node.paused = false;
        assertThat(client.receive()).isEqualTo(":2");
        closing.join();
    }

    @Test
    void anUnfinishedHandshakeCountsAsUnauthenticated() throws IOException {
        Served served = serve("prefer");
        open(served.connect()).getOutputStream().write(new byte[] {0x16, 3, 1});
        Conversation other = open(new Conversation(served.port()));
        await().until(() -> other.ask("info clients").contains("unauthenticated_clients:1"));
    }
}
