package io.balsa.internal.security;

import static io.balsa.api.Identity.Role.READ;
import static io.balsa.api.Identity.Role.WRITE;
import static io.balsa.internal.security.TestCertificates.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.balsa.CapturedLog;
import io.balsa.api.Identity;
import io.balsa.config.BalsaConfig;
import io.balsa.config.ConfigException;
import io.balsa.config.SecurityConfig;
import io.balsa.config.SecurityConfig.Mode;
import io.balsa.internal.security.TestCertificates.Issued;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.logging.Logger;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class CredentialsTest {
    private static final String NODE =
            "balsa { node.id = 1, cluster { name = c, members = [{ id = 1, address = \"a:1\" }] } }\n";
    /** Tests that call reload() must not race with the thread. */
    private static final String BY_HAND = "balsa.security.reload-every = 1h\n";

    @TempDir
    Path directory;

    private TestCertificates authority;
    private Issued own;
    private Path file;

    @BeforeEach
    void issue() {
        authority = new TestCertificates(directory, "c");
        own = authority.member(1);
        file = directory.resolve("node.conf");
    }

    private Credentials open(String hocon) {
        write(file, NODE + hocon);
        return Credentials.open(BalsaConfig.load(file));
    }

    private Handshakes.Result call(Issued client) {
        return Handshakes.between(Credentials.load(client.config("require")), Credentials.load(own.config("require")));
    }

    @Test
    void bothSidesLearnTheOthersName() {
        assertThat(call(authority.client("a b/ü+%", WRITE)))
                .isEqualTo(new Handshakes.Result("member 1 of cluster c", "client a b/ü+% (write) of cluster c"));
        assertThat(new CertificateName.Member("c", 7).identity())
                .isEqualTo(new Identity("member-7", Identity.Role.OPERATE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void pemFilesLoadWithAByteOrderMark(String charset) throws IOException {
        for (Path pem : List.of(own.certificate(), own.key(), own.authorities())) {
            Files.write(pem, saved(Files.readString(pem), charset));
        }
        assertThat(call(authority.client("app", READ)).atClient()).contains("of cluster c");
    }

    @Test
    void anAppendedAuthorityWithAByteOrderMarkLoads() throws IOException {
        String other =
                Files.readString(new TestCertificates(directory, "c").member(2).authorities());
        Files.write(own.authorities(), saved(other, "UTF-8"), StandardOpenOption.APPEND);

        assertThat(Credentials.load(own.config("require")).authorities()).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void anAppendedAuthorityInAWiderEncodingIsNotSkipped(String charset) throws IOException {
        Files.write(own.authorities(), saved(Files.readString(own.authorities()), charset), StandardOpenOption.APPEND);

        assertThatThrownBy(() -> Credentials.load(own.config("require")))
                .hasMessageContainingAll("balsa.security.authorities", "save it as UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void anAuthorityInAsciiAfterAWiderEncodingIsNotSkipped(String charset) throws IOException {
        String pem = Files.readString(own.authorities());
        Files.write(own.authorities(), saved(pem, charset));
        Files.writeString(own.authorities(), pem, StandardOpenOption.APPEND);

        assertThatThrownBy(() -> Credentials.load(own.config("require")))
                .hasMessageContainingAll("balsa.security.authorities", "two encodings", "UTF-8");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void aPasswordFileLoadsWithAByteOrderMark(String charset) throws IOException, GeneralSecurityException {
        KeyStore store = KeyStore.getInstance("PKCS12");
        store.load(null, null);
        store.setCertificateEntry(
                "ca", Credentials.load(own.config("require")).authorities().getFirst());
        try (OutputStream out = Files.newOutputStream(own.authorities())) {
            store.store(out, "secret".toCharArray());
        }
        Path password = Files.write(directory.resolve("password"), saved("secret\n", charset));
        String settings = own.hocon("require") + "balsa.security.password-file = password";

        try (Credentials credentials = open(settings)) {
            assertThat(credentials.current().authorities()).hasSize(1);
        }
        Files.writeString(password, "secret", StandardCharsets.UTF_16LE);
        assertThatThrownBy(() -> open(settings)).hasMessageContainingAll("password-file", "save it as UTF-8");
    }

    /** As an editor on Windows saves it. */
    private static byte[] saved(String text, String charset) {
        return ("\uFEFF" + text.replace("\n", "\r\n")).getBytes(Charset.forName(charset));
    }

    @Test
    void bothSidesNameAnExpiredCertificate() {
        Handshakes.Result result = call(authority.expiredClient("app", READ));
        assertThat(result.atServer()).startsWith("expired: the certificate of client app (read)");
        assertThat(result.atClient()).startsWith("expired: the peer refused our certificate");
    }

    @Test
    void bothSidesNameAnUnknownAuthority() {
        TestCertificates other = new TestCertificates(directory, "c");
        Handshakes.Result result = call(other.client("app", READ).trust(authority, other));
        assertThat(result.atServer()).startsWith("unknown authority: the certificate of client app");
        assertThat(result.atClient()).startsWith("unknown authority: the peer refused our certificate");
    }

    @Test
    void anExpiredAuthorityVouchesForNobody() {
        TestCertificates old =
                new TestCertificates(directory, "c", Instant.now().minusSeconds(60));
        own.trust(authority, old);
        assertThat(call(old.client("app", READ).trust(authority)).atServer())
                .startsWith("expired: the authority of client app");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "spiffe://c/member/1",
                "balsa://c/member/0",
                "balsa://c/member/01",
                "balsa://c/member/9999999999",
                "balsa://c/member/1/",
                "balsa://c/client/app/root",
                "balsa://c/client//read",
                "balsa://c/client/member-1/read",
                "balsa://c/client/a%0Ab/read",
                "balsa:///member/1"
            })
    void aMalformedNameIsNobodys(String uri) {
        assertThat(call(authority.issue(uri, Instant.now().plusSeconds(3600))).atServer())
                .startsWith("wrong id: the certificate CN=test needs one URI");
    }

    @Test
    void aNodeDoesNotStartWithAnotherMembersCertificate() {
        assertThatThrownBy(() -> open(authority.member(2).hocon("require")))
                .hasMessageContaining("wrong id: the certificate names member 2 of cluster c, not member 1");
    }

    @Test
    void theModeFollowsAnIncludeThatAppearsLater() {
        try (Credentials credentials = open("include \"tls.conf\"\nbalsa.security.reload-every = 10ms")) {
            assertThat(credentials.current().mode()).isEqualTo(Mode.OFF);
            for (Mode mode : new Mode[] {Mode.PREFER, Mode.REQUIRE, Mode.OFF}) {
                write(directory.resolve("tls.conf"), own.hocon(mode.toString()));
                await().pollInterval(Duration.ofMillis(10))
                        .until(() -> credentials.current().mode() == mode);
            }
            assertThat(credentials.current().generation()).isEqualTo(4);
        }
    }

    @Test
    void theDeniedNamesAreReloadedAndAddUp() {
        String settings = own.hocon("require") + BY_HAND;
        Credentials.View member = Credentials.load(authority.member(2).config("require"));
        try (Credentials credentials = open(settings)) {
            write(file, NODE + settings + "balsa.security.denied += member-2\nbalsa.security.denied += shop");
            Credentials.View denying = credentials.reload();

            assertThat(denying.toString()).endsWith("denied: [member-2, shop]");
            assertThat(Handshakes.between(member, denying).atServer()).startsWith("denied: member 2");
            assertThat(Handshakes.between(denying, member).atClient()).startsWith("denied: member 2");

            write(file, NODE + settings + "balsa.security.denied = [member-22]");
            assertThat(Handshakes.between(member, credentials.reload()).atServer())
                    .doesNotContain("denied");
        }
    }

    @Test
    void aListThatWouldDenyNothingIsAnError() {
        for (String list : new String[] {"[3]", "member-3", "[\"\"]", "[\"balsa://c/member/3\"]"}) {
            assertThatThrownBy(() -> open(own.hocon("require") + "balsa.security.denied = " + list))
                    .hasMessageContainingAll("balsa.security.denied", "; write", "member-");
        }
        assertThatThrownBy(() -> open("balsa.security.denied = [shop]")).hasMessageContaining("no effect without TLS");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "certs/shop",
                "shop audit",
                "\"shop,audit\"",
                "\"CN=shop\"",
                "\"shop*\"",
                "node-3",
                "3",
                "\"\"",
                "\"balsa://c/member/3\"",
                "[shop]"
            })
    void aRunningNodeReportsAWrongNameAndDeniesTheOthers(String name) {
        String settings = own.hocon("require") + BY_HAND;
        Credentials.View member = Credentials.load(authority.member(2).config("require"));
        try (Credentials credentials = open(settings);
                CapturedLog log = new CapturedLog("io.balsa.security")) {
            write(file, NODE + settings + "balsa.security.denied = [" + name + ", member-2, \"a.b@c-d_1\"]");

            assertThat(Handshakes.between(member, credentials.reload()).atServer())
                    .startsWith("denied: member 2");
            assertThat(log.containing("balsa.security.denied: "))
                    .isNotEmpty()
                    .noneMatch(line -> line.contains("member-2") || line.contains("a.b@c"));
        }
    }

    @Test
    void aRunningNodeReportsADenialOutsideBalsa() {
        String settings = own.hocon("require") + BY_HAND;
        try (Credentials credentials = open(settings);
                CapturedLog log = new CapturedLog("io.balsa.security")) {
            for (String key : new String[] {"security.denied", "denied"}) {
                write(file, NODE + settings + key + " += shop");
                credentials.reload();
                assertThat(log.containing(": " + key + ": is outside the section balsa"))
                        .hasSize(1);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"shop:write", "'shop'", "Shop", "shop.pem", "certs/Shop.key", "client:shop"})
    void anotherSpellingDeniesTheClient(String entry) {
        String settings = own.hocon("require") + BY_HAND;
        try (Credentials credentials = open(settings)) {
            write(file, NODE + settings + "balsa.security.denied = [\"" + entry + "\"]");
            Credentials.View denying = credentials.reload();

            assertThat(handshakeOf("shop", denying)).startsWith("denied: client shop");
            assertThat(handshakeOf("shop-2", denying)).doesNotContain("denied");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"member2", "Member-2", "member-02", "member/2", "member 2", "certs/member-2.pem"})
    void anotherSpellingDeniesTheMember(String entry) {
        Credentials.View member = Credentials.load(authority.member(2).config("require"));
        try (Credentials credentials = open(own.hocon("require") + "balsa.security.denied = [\"" + entry + "\"]")) {
            assertThat(Handshakes.between(member, credentials.current()).atServer())
                    .startsWith("denied: member 2");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"node-2", "2", "shop audit", "shop,audit:read", "shop*", "CN=shop", "client/shop/write"})
    void anUnclearEntryStopsAStart(String entry) {
        assertThatThrownBy(() -> open(own.hocon("require") + "balsa.security.denied = [\"" + entry + "\"]"))
                .hasMessageContainingAll("balsa.security.denied", "\"client:" + entry + "\"");
    }

    private String handshakeOf(String client, Credentials.View server) {
        return Handshakes.between(
                        Credentials.load(authority.client(client, WRITE).config("require")), server)
                .atServer();
    }

    @Test
    void anUnusualNameStillDeniesTheClientThatHasIt() {
        try (Credentials credentials = open(own.hocon("require") + "balsa.security.denied = [\"client:Shop 1\"]")) {
            assertThat(handshakeOf("Shop 1", credentials.current())).startsWith("denied: client Shop 1");
            assertThat(handshakeOf("shop 1", credentials.current())).doesNotContain("denied");
        }
    }

    @Test
    void anOverrideOutlastsAReload() {
        write(file, NODE + own.hocon("prefer") + BY_HAND);
        try (Credentials credentials = Credentials.open(BalsaConfig.load(file).with("balsa.security.mode = require"))) {
            write(file, NODE + own.hocon("off") + BY_HAND);
            assertThat(credentials.reload().mode()).isEqualTo(Mode.REQUIRE);
        }
    }

    @Test
    void aTruncatedConfigurationDoesNotTurnTlsOff() {
        try (Credentials credentials = open(own.hocon("require") + BY_HAND)) {
            write(file, NODE);
            assertThat(credentials.reload().mode()).isEqualTo(Mode.REQUIRE);
            assertThat(credentials.reloadFailure()).contains("write mode = off");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "prefer"})
    void aTruncatedConfigurationDoesNotUncoverAWeakerMode(String earlier) {
        String settings = own.hocon(earlier) + BY_HAND + "include \"tls.conf\"\n";
        try (Credentials credentials = open(settings + "balsa.security.mode = require")) {
            write(file, NODE + settings);
            assertThat(credentials.reload().mode()).isEqualTo(Mode.REQUIRE);
            assertThat(credentials.reloadFailure()).contains("mode = " + earlier);

            write(directory.resolve("tls.conf"), "balsa.security.mode = require");
            assertThat(credentials.reload().mode()).isEqualTo(Mode.REQUIRE);
            write(directory.resolve("tls.conf"), "");
            assertThat(credentials.reload().mode()).isEqualTo(Mode.REQUIRE);

            write(directory.resolve("tls.conf"), "balsa.security.mode = " + earlier);
            assertThat(credentials.reload().mode()).hasToString(earlier);
        }
    }

    @Test
    void certificatesWithoutAModeRequireTlsAndOutlastTheirLines() {
        try (Credentials credentials = open(own.hocon("off").replace("mode = off,", "") + BY_HAND)) {
            assertThat(credentials.current().mode()).isEqualTo(Mode.REQUIRE);
            write(file, NODE + BY_HAND);
            assertThat(credentials.reload().mode()).isEqualTo(Mode.REQUIRE);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"certificate", "key", "key-store", "authorities"})
    void aPartOfTheFilesWithoutAModeIsAnError(String key) {
        assertThatThrownBy(() -> open("balsa.security." + key + " = a.pem"))
                .hasMessageContainingAll("node.conf:2: balsa.security." + key, "balsa.security.mode = off");
    }

    @Test
    void aTruncatedConfigurationDoesNotEmptyTheDeniedNames() {
        String settings = own.hocon("require") + BY_HAND;
        try (Credentials credentials = open(settings + "balsa.security.denied += shop")) {
            write(file, NODE + settings);
            assertThat(credentials.reload().toString()).endsWith("denied: [shop]");
            assertThat(credentials.reloadFailure()).contains("write denied = []");

            write(file, NODE + settings + "balsa.security.denied = []");
            assertThat(credentials.reload().toString()).doesNotContain("denied");
            assertThat(credentials.reloadFailure()).isNull();
        }
    }

    @Test
    void aTruncatedConfigurationDoesNotShortenTheDeniedNames() {
        String settings = own.hocon("require") + BY_HAND + "balsa.security.denied += shop\n";
        try (Credentials credentials = open(settings + "balsa.security.denied += member-2")) {
            write(file, NODE + settings);
            assertThat(credentials.reload().toString()).endsWith("denied: [shop, member-2]");
            assertThat(credentials.reloadFailure()).contains("write denied = [shop]");

            write(file, NODE + settings.replace("+= shop", "= [shop]"));
            assertThat(credentials.reload().toString()).endsWith("denied: [shop]");
        }
    }

    @Test
    void turningTlsOffNeedsNoEmptyListOfDeniedNames() {
        try (Credentials credentials = open(own.hocon("prefer") + BY_HAND + "balsa.security.denied += shop")) {
            write(file, NODE + own.hocon("off") + BY_HAND);
            assertThat(credentials.reload().mode()).isEqualTo(Mode.OFF);
        }
    }

    @Test
    void aBrokenConfigurationDoesNotKeepARenewedCertificateOut() {
        try (Credentials credentials = open(own.hocon("require") + BY_HAND)) {
            write(file, "balsa {");
            own.replaceWith(authority.member(1));
            assertThat(credentials.reload().generation()).isEqualTo(2);
            assertThat(credentials.reloadFailure()).contains("node.conf:1: did not expect end of file");
        }
    }

    @Test
    void unusableFilesLeaveTheOldOnesInForce() throws IOException {
        try (Credentials credentials = open(own.hocon("require") + BY_HAND)) {
            Credentials.View first = credentials.current();
            Issued renewed = authority.member(1);
            String text = Files.readString(renewed.certificate());

            write(own.certificate(), text.substring(0, text.length() / 2));
            assertKept(credentials, first, "ends in the middle");
            write(own.certificate(), text);
            assertKept(credentials, first, "does not belong to the certificate");
            Files.delete(own.key());
            assertKept(credentials, first, "does not exist");
            own.replaceWith(authority.member(2));
            assertKept(credentials, first, "wrong id");
            own.replaceWith(authority.expiredMember(1));
            assertKept(credentials, first, "expired");
            own.replaceWith(new TestCertificates(directory, "c").member(1));
            assertKept(credentials, first, "unknown authority");

            own.replaceWith(renewed);
            assertThat(credentials.reload().chain()).isNotEqualTo(first.chain());
            assertThat(credentials.reloadFailure()).isNull();
            assertThat(credentials.reload().generation()).isEqualTo(2);
        }
    }

    private static void assertKept(Credentials credentials, Credentials.View view, String why) {
        assertThat(credentials.reload()).isSameAs(view);
        assertThat(credentials.reloadFailure()).contains(why);
    }

    @Test
    void noticesTheSwappedLinkOfAKubernetesSecret() throws IOException {
        Path volume = Files.createDirectory(directory.resolve("volume"));
        Path data = Files.createSymbolicLink(volume.resolve("..data"), own.key().getParent());
        Issued mounted = new Issued(link(volume, "tls.crt"), link(volume, "tls.key"), link(volume, "ca.crt"));
        try (Credentials credentials = open(mounted.hocon("require"))) {
            Issued renewed = authority.member(1);
            Path next = Files.createSymbolicLink(
                    volume.resolve("..data_tmp"), renewed.key().getParent());
            Files.move(next, data, StandardCopyOption.ATOMIC_MOVE);
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> credentials.current().generation() == 2);
            assertThat(credentials.current().chain())
                    .isEqualTo(Credentials.load(renewed.config("require")).chain());
        }
    }

    private static Path link(Path volume, String name) throws IOException {
        return Files.createSymbolicLink(volume.resolve(name), Path.of("..data", name));
    }

    @Test
    void usersOfOneConfigurationShareAViewUntilTheLastCloses() {
        write(file, NODE + own.hocon("require"));
        BalsaConfig config = BalsaConfig.load(file);
        try (Credentials second = Credentials.open(config)) {
            Credentials first = Credentials.open(config);
            assertThat(first.current()).isSameAs(second.current());
            first.close();
            first.close();
            own.replaceWith(authority.member(1));
            await().pollInterval(Duration.ofMillis(10))
                    .until(() -> second.current().generation() == 2);
        }
    }

    @Test
    void thePasswordIsNeverPrinted() {
        BalsaConfig config = BalsaConfig.parse(NODE + "balsa.security.password = \" 'hunter2' \"", "n.conf");
        assertThat(config.section(SecurityConfig.class).password()).isEqualTo(" 'hunter2' ");
        assertThat(config.section(SecurityConfig.class) + " " + config.settings())
                .contains("<hidden>")
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @ValueSource(strings = {"a,hunter2", "\"hunter2\\x\"", "hunter2!", "[hunter2]", "\"hunter2"})
    void anErrorDoesNotQuoteThePassword(String written) {
        assertThatThrownBy(() -> BalsaConfig.parse(NODE + "balsa.security.password = " + written + "\n", "n.conf"))
                .isInstanceOf(ConfigException.class)
                .hasMessageContaining("double quotes")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void aModeWithoutFilesIsAnErrorOfTheConfiguration() {
        assertThatThrownBy(() -> BalsaConfig.parse(NODE + "balsa.security.mode = require", "n.conf"))
                .hasMessageContaining("n.conf:2: balsa.security.mode: require needs a certificate")
                .hasMessageContaining("require needs authorities");
    }

    @Test
    void reloadingGoesOnAfterItsThreadRanOutOfMemory() {
        Logger logger = Logger.getLogger("io.balsa.security");
        logger.setFilter(_ -> {
            logger.setFilter(null);
            throw new OutOfMemoryError("of the test");
        });
        String often = "balsa.security.reload-every = 10ms\n";
        try (CapturedLog log = new CapturedLog("io.balsa.threads");
                Credentials credentials = open(often + own.hocon("require"))) {
            write(file, NODE + often + authority.member(1).hocon("require"));
            Awaitility.await()
                    .dontCatchUncaughtExceptions()
                    .until(() -> credentials.current().generation() > 1);
            assertThat(log.containing("balsa-credentials")).hasSize(1);
        } finally {
            logger.setFilter(null);
        }
    }
}
