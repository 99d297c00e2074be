package io.balsa.distribution;

import static io.balsa.distribution.Manifest.resource;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import io.balsa.api.Member;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** The manifest agrees with itself, with the image and with the node's configuration, and has the settings that docs/installing.md requires. */
class KubernetesManifestTest {
    static final Path TARBALL = Path.of(System.getProperty("repository.root"), "tools/distribution/src/main/tarball");

    private final Config set = resource("StatefulSet").getConfig("spec");
    private final Config pod = set.getConfig("template.spec");
    private final Config container = pod.getConfigList("containers").getFirst();

    KubernetesManifestTest() throws IOException {}

    @Test
    void theControllerStopsNoPodForAnUpdateAndEvictionsKeepTheMajority() throws IOException {
        Config budget = resource("PodDisruptionBudget");

        assertThat(set.getString("updateStrategy.type")).isEqualTo("OnDelete");
        assertThat(budget.getInt("spec.maxUnavailable")).isOne();
        assertThat(budget.getString("metadata.name"))
                .isEqualTo(resource("StatefulSet").getString("metadata.name"));
        assertThat(budget.getObject("spec.selector.matchLabels")).isEqualTo(set.getObject("template.metadata.labels"));
        assertThat(container.getString("readinessProbe.httpGet.path")).isEqualTo("/readyz");
        assertThat(container.getInt("readinessProbe.timeoutSeconds")).isGreaterThan(2);
    }

    @Test
    void applyingItRemovesTheDefaultsOfAnEarlierRollingUpdate() {
        assertThat(set.hasPathOrNull("updateStrategy.rollingUpdate")).isTrue();
        assertThat(set.getIsNull("updateStrategy.rollingUpdate")).isTrue();
    }

    @Test
    void thePodsRequestResources() {
        assertThat(container.getObject("resources.requests")).containsKeys("cpu", "memory");
    }

    @Test
    void anImageWithoutAUserRunsAsThatOfBalsasImage() {
        assertThat(TARBALL.resolve("Containerfile"))
                .content()
                .contains("USER " + pod.getInt("securityContext.runAsUser") + ":"
                        + pod.getInt("securityContext.runAsGroup") + "\n");
    }

    @Test
    void noProbeRestartsAMemberDuringALongMigrationOrRestore() {
        assertThat(container.root()).doesNotContainKeys("livenessProbe", "startupProbe");
    }

    @Test
    void theUserOfTheImageCanWriteToANewVolume() {
        assertThat(TARBALL.resolve("Containerfile"))
                .content()
                .containsPattern("USER \\d+:" + pod.getInt("securityContext.fsGroup") + "\n");
    }

    @Test
    void podsStartAndFindEachOtherBeforeAnyIsReady() throws IOException {
        Config service = resource("Service");

        assertThat(set.getString("podManagementPolicy")).isEqualTo("Parallel");
        assertThat(service.getString("metadata.name")).isEqualTo(set.getString("serviceName"));
        assertThat(service.getString("spec.clusterIP")).isEqualTo("None");
        assertThat(service.getBoolean("spec.publishNotReadyAddresses")).isTrue();
        assertThat(set.getObject("template.metadata.labels"))
                .isEqualTo(service.getObject("spec.selector"))
                .isEqualTo(set.getObject("selector.matchLabels"));
    }

    @Test
    void aNodeAcceptsTheConfigurationWhichNamesThePodsTheirPortAndTheirVolume() throws IOException {
        int first = set.getInt("ordinals.start");
        String name = resource("StatefulSet").getString("metadata.name");
        String variable = container.getConfigList("env").getFirst().getString("name");
        String text = resource("ConfigMap")
                .getString("data.\"node.conf\"")
                .replace("${" + variable + "}", String.valueOf(first));
        List<Member> pods = IntStream.range(first, first + set.getInt("replicas"))
                .mapToObj(id -> new Member(
                        id, name + "-" + id + "." + set.getString("serviceName") + ":9001", Member.DEFAULT_PRIORITY))
                .toList();

        BalsaConfig config = BalsaConfig.parse(text, "node.conf");

        assertThat(config.cluster().initialMembers().voters()).isEqualTo(pods);
        assertThat(config.section(AdminConfig.class).address()).isEqualTo("0.0.0.0");
        assertThat(config.section(AdminConfig.class).port()).isEqualTo(container.getInt("readinessProbe.httpGet.port"));
        String claim = set.getConfigList("volumeClaimTemplates").getFirst().getString("metadata.name");
        assertThat(ConfigFactory.parseString(text).getString("balsa.journal.directory"))
                .startsWith(mountPath(claim) + "/");
        assertThat(TARBALL.resolve("Containerfile")).content().contains('"' + mountPath("config") + "/node.conf\"]");
    }

    @Test
    void aPodRequiresTlsAndSeesOnlyItsOwnKey() throws IOException {
        String text = resource("ConfigMap").getString("data.\"node.conf\"");
        Config security =
                ConfigFactory.parseString(text + "NODE_ID = 2").resolve().getConfig("balsa.security");
        List<String> secret = List.of("ca.pem", "member-1.pem", "member-1.key", "member-2.pem", "member-2.key");

        assertThat(Manifest.secretFiles(2, secret))
                .isEqualTo(Map.of(
                        security.getString("authorities"), "ca.pem",
                        security.getString("certificate"), "member-2.pem",
                        security.getString("key"), "member-2.key"));
        assertThat(security.getString("mode")).isEqualTo("require");
    }

    @Test
    void aPodCanNeitherFetchTheSecretNorGainPrivileges() {
        assertThat(pod.getBoolean("automountServiceAccountToken")).isFalse();
        assertThat(container.getBoolean("securityContext.allowPrivilegeEscalation"))
                .isFalse();
        assertThat(container.getStringList("securityContext.capabilities.drop")).containsExactly("ALL");
    }

    private String mountPath(String volume) {
        return container.getConfigList("volumeMounts").stream()
                .filter(mount -> mount.getString("name").equals(volume))
                .findAny()
                .orElseThrow()
                .getString("mountPath");
    }
}
