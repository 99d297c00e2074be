package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Identity;
import io.balsa.api.Reason;
import io.balsa.internal.security.TestCertificates;
import io.balsa.internal.security.TestCertificates.Issued;
import io.balsa.transport.aeron.TlsNetwork.Client;
import io.balsa.transport.aeron.TlsNetwork.Node;
import java.nio.file.Path;
import java.time.Instant;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Nothing passes to or from the holder of a wrong certificate, and both ends name the cause. */
class WrongCertificatesTest {
    private static final Identity.Role WRITE = Identity.Role.WRITE;

    @TempDir
    Path directory;

    private TlsNetwork network;

    @BeforeEach
    void open() {
        network = new TlsNetwork(directory, TlsNetwork.PATIENT);
    }

    @AfterEach
    void close() {
        network.close();
    }

    private TestCertificates otherAuthority() {
        return new TestCertificates(directory, TlsNetwork.CLUSTER);
    }

    private Issued named(String uri) {
        return network.authority.issue(uri, Instant.now().plusSeconds(3600));
    }

    private Issued memberKeys(String kind, int id) {
        return switch (kind) {
            case "expired" -> network.authority.expiredMember(id);
            case "other authority" -> otherAuthority().member(id).trust(network.authority);
            case "other member" -> network.authority.member(3);
            case "other cluster" -> named("balsa://other/member/" + id);
            default -> network.authority.client("mallory", Identity.Role.OPERATE);
        };
    }

    @ParameterizedTest
    @CsvSource({
        "expired, expired",
        "other authority, unknown authority",
        "other member, wrong id",
        "other cluster, wrong id",
        "client, wrong id"
    })
    void aMemberWithAWrongCertificateNeitherHearsNorIsHeard(String kind, String cause) {
        Node one = network.node(1, "require");
        Node two = network.node(2, "require", memberKeys(kind, 2), network.membership);
        network.until(() -> network.hasLogged("node 1", "member 2", cause + ":")
                && network.hasLogged("node 2", "member 1", cause + ":"));

        assertThat(one.from(2).count + two.from(1).count).isZero();
        assertThat(one.transport.security().failedHandshakes()).containsOnlyKeys(cause);
    }

    @ParameterizedTest
    @CsvSource({
        "expired, expired",
        "other authority, unknown authority",
        "other cluster, wrong id",
        "nameless, wrong id"
    })
    @Tag("thorough")
    void aClientWithAWrongCertificateIsRefused(String kind, String cause) {
        Issued keys = switch (kind) {
            case "expired" -> network.authority.expiredClient("mallory", WRITE);
            case "other authority" -> otherAuthority().client("mallory", WRITE).trust(network.authority);
            case "other cluster" -> named("balsa://other/client/mallory/write");
            default -> named("https://example.invalid/mallory");
        };
        Node one = network.node(1, "require");
        Client client = network.client("require", keys, network.address(1));
        network.until(() -> network.hasLogged("node 1", cause + ":") && network.hasLogged("client", cause + ":"));

        assertThat(one.callers).isEmpty();
        assertThat(client.transport.isConnected()).isFalse();
    }

    @ParameterizedTest
    @CsvSource({"expired, expired", "other authority, unknown authority", "other cluster, wrong id", "client, wrong id"
    })
    @Tag("thorough")
    void aClientRefusesANodeThatIsNoMemberOfItsCluster(String kind, String cause) {
        Node one = network.node(1, "require", memberKeys(kind, 1), network.membership);
        Client client = network.client("require");
        network.until(() -> network.hasLogged("node 1", cause + ":") && network.hasLogged("client", cause + ":"));

        assertThat(one.callers).isEmpty();
        assertThat(client.transport.isConnected()).isFalse();
    }

    @Test
    void aMembersCertificateIdentifiesAClient() {
        Node one = network.node(1, "require");
        Client client = network.client("require", network.authority.member(2), network.address(1));
        network.untilFlowing(client.echoes);
        assertThat(one.callers).extracting(Identity::role).containsExactly(Identity.Role.OPERATE);
        assertThat(one.transport.memberOf(one.clientLink)).isEqualTo(2);
    }

    @Test
    void framesThatDisagreeWithTheCertificateAreDroppedAndCounted() {
        Node one = network.node(1, "require");
        Node two = network.node(2, "require");
        UnsafeBuffer ofOtherMember = TlsNetwork.frame(3, 1);
        UnsafeBuffer ofOtherCluster = TlsNetwork.frame(2, Long.MAX_VALUE);
        TlsNetwork.writeEnvelope(ofOtherCluster, "other", 2);
        network.until(() -> two.transport.send(1, ofOtherMember, 0, ofOtherMember.capacity()));
        network.until(() -> two.transport.send(1, ofOtherCluster, 0, ofOtherCluster.capacity()));
        network.until(() -> two.transport.send(1, ofOtherMember, 0, 8));
        network.until(() -> one.transport.security().mismatchedFrames() == 3);

        network.untilFlowing(one.from(2));
        assertThat(one.from(3).count).isZero();
        assertThat(one.from(2).lost).isZero();
    }

    @Tag("thorough")
    @Test
    void removingAnAuthorityEndsItsLinksAndNoOthers() {
        TestCertificates old = otherAuthority();
        Issued keysOfOne = network.authority.member(1).trust(network.authority, old);
        Node one = network.node(1, "require", keysOfOne, network.membership);
        Node two = network.node(2, "require", old.member(2).trust(network.authority, old), network.membership);
        Client removed =
                network.client("require", old.client("bob", WRITE).trust(network.authority), network.address(1));
        Client valid = network.client("require");
        network.untilFlowing(one.from(2), two.from(1), removed.echoes, valid.echoes);

        keysOfOne.trust(network.authority);
        UnsafeBuffer frame = TlsNetwork.frame(1, Long.MAX_VALUE);
        network.until(() -> !removed.transport.isConnected() && network.hasLogged("node 2", "unknown authority"));
        assertThat(one.transport.send(2, frame, 0, frame.capacity())).isFalse();
        long heard = one.from(2).count;
        network.untilFlowing(valid.echoes);

        assertThat(one.from(2).count).isEqualTo(heard);
        assertThat(one.goneClients).hasSize(1);
        assertThat(valid.echoes.lost).isZero();
    }

    @Tag("thorough")
    @Test
    void denyingEndsTheLinksOfThoseNamedAndKeepsThemOut() {
        Node one = network.node(1, "require");
        Node two = network.node(2, "require");
        Client denied = network.client("require", network.authority.client("bob", WRITE), network.address(1));
        Client ofTwo = network.client("require", network.authority.client("carol", WRITE), network.address(2));
        Client valid = network.client("require");
        network.untilFlowing(one.from(2), two.from(1), denied.echoes, ofTwo.echoes, valid.echoes);

        network.settings(TlsNetwork.PATIENT + "balsa.security.denied = [member-2, bob]");
        one.mode("require");
        ofTwo.mode("require");

        network.until(() -> network.hasLogged("node 2", "member 1", "denied: the peer refused")
                && one.transport.security().failedHandshakes().containsKey("denied")
                && denied.transport.refusal() == Reason.WRONG_ID
                && ofTwo.transport.refusal() == Reason.WRONG_ID);
        long heard = one.from(2).count + denied.echoes.count + ofTwo.echoes.count;
        network.untilFlowing(valid.echoes);
        assertThat(one.from(2).count + denied.echoes.count + ofTwo.echoes.count).isEqualTo(heard);
        assertThat(valid.echoes.lost).isZero();
    }

    /** A certificate's time has whole seconds, so this waits. */
    @Test
    @Tag("thorough")
    void aLinkEndsWhenItsCertificateExpires() {
        Node one = network.node(1, "require");
        Client valid = network.client("require");
        network.untilFlowing(valid.echoes);
        Instant expiry = Instant.now().plusSeconds(5);
        Client expiring = network.client(
                "require", network.authority.issue("balsa://test/client/bob/read", expiry), network.address(1));
        network.until(() -> expiring.echoes.count > 0 || Instant.now().isAfter(expiry));
        network.until(() -> network.hasLogged("client", "expired:") && !expiring.transport.isConnected());

        network.untilFlowing(valid.echoes);
        assertThat(one.goneClients).hasSize(expiring.echoes.count > 0 ? 1 : 0);
        assertThat(valid.echoes.lost).isZero();
    }
}
