package io.balsa.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigValueFactory;
import io.balsa.api.Member;
import io.balsa.config.AdminConfig;
import io.balsa.config.BalsaConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

/** The manifest agrees with itself, with the image and with the node's configuration, and has the settings that docs/kubernetes.md requires. */
class KubernetesManifestTest {
    static final Path TARBALL = Path.of(System.getProperty("repository.root"), "distribution/src/main/tarball");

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
    void theConfigurationNamesTheFilesOfTheSecret() throws IOException {
        String text = resource("ConfigMap").getString("data.\"node.conf\"");
        Config security =
                ConfigFactory.parseString(text + "NODE_ID = 2").resolve().getConfig("balsa.security");

        assertThat(security.getString("key")).isEqualTo(mountPath("tls") + "/member-2.key");
    }

    private String mountPath(String volume) {
        return container.getConfigList("volumeMounts").stream()
                .filter(mount -> mount.getString("name").equals(volume))
                .findAny()
                .orElseThrow()
                .getString("mountPath");
    }

    private static Config resource(String kind) throws IOException {
        for (Object document : new Yaml().loadAll(Files.readString(TARBALL.resolve("share/kubernetes/balsa.yaml")))) {
            Config resource =
                    ConfigValueFactory.fromAnyRef(document).atKey("root").getConfig("root");
            if (resource.getString("kind").equals(kind)) {
                return resource;
            }
        }
        throw new AssertionError("the manifest has no " + kind);
    }
}
