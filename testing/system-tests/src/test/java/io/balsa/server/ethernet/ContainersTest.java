package io.balsa.server.ethernet;

import static io.balsa.server.ethernet.ManualPage.block;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.distribution.Manifest;
import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the tarball's image and manifest as the manual says, with a machine for each container, and one more for a client. */
@Tag("thorough")
class ContainersTest {
    private static final int CLIENT = 100;
    private static final String UNPACK = "tar -xzf '" + StarterProject.TARBALL + "' --strip-components=1\n";
    private static final String REDIS = "redis-cli --no-auth-warning ";

    private Machines machines;

    @BeforeAll
    static void needsNamespacesAndTheTarball() throws IOException {
        Machines.assumePossible();
        Program.assumeInstalled("redis-cli");
        assumeTrue(Files.exists(StarterProject.TARBALL), "mvn package builds the tarball");
    }

    @BeforeEach
    void prepare(@TempDir Path folder) {
        machines = new Machines(folder);
    }

    @Test
    void theImageServesOtherMachinesOnlyWithAPassword() throws IOException {
        machines.boot(1, CLIENT);
        machines.on(1, UNPACK + block("installing", "docker build"));
        machines.awaitReady(1);

        assertThat(machines.on(CLIENT, REDIS + "-h 10.0.0.1 incr n")).startsWith("DENIED");
        assertThat(machines.on(CLIENT, "curl -s http://10.0.0.1:9187/metrics || echo exit $?"))
                .startsWith("exit 7");
        assertThat(machines.on(1, "stat -c %a /var/lib/balsa")).startsWith("700");

        machines.on(1, block("installing", "acl setuser"));
        assertThat(machines.on(CLIENT, REDIS + "-h 10.0.0.1 --pass PASSWORD incr n"))
                .startsWith("1");
    }

    @Test
    void containersFormAClusterWithMountedCertificates() throws IOException {
        machines.boot(1, 2, 3);
        List<String> docker = block("installing", "docker build").lines().toList();
        for (int id = 1; id <= 3; id++) {
            machines.on(id, UNPACK + "id=" + id + "\n" + docker.getFirst() + """

                sed "/127.0.0.1:9001/d; /members = /d; s/# For a real.*/members = [/; s/#   {/{/; s/node.id = 1/node.id = $id/" conf/service.conf > node.conf
                sed -i '/# security {/,/# }/s/# //' node.conf
                [ $id != 1 ] || bin/balsa cert --config node.conf --dir $MACHINES/certs
                install -D -m 600 -o 10001 -t certs $MACHINES/certs/{ca.pem,member-$id.*}
                mkdir /etc/balsa/certs
                for path in node.conf certs; do mount --bind -o ro $path /etc/balsa/$path; done
                """ + docker.getLast());
        }
        List.of(1, 2, 3).forEach(machines::awaitReady);

        assertThat(machines.on(
                        1,
                        "until sudo -u 10001 /opt/balsa/bin/balsa status --config /etc/balsa/node.conf; do"
                                + " sleep 2; done"))
                .containsPattern("3 +require");
    }

    /** Without Kubernetes: the Secret becomes a directory, from which each machine gets what its pod would mount. */
    @Test
    void thePodsOfTheManifestAdmitNoStranger() throws IOException {
        machines.boot(1, 2, 3, CLIENT);
        String hosts = "for id in 1 2 3; do echo 10.0.0.$id balsa-$id.balsa; done >> /etc/hosts\n";
        String image = "tar -xzf '" + StarterProject.TARBALL + "' -C /opt; PATH=$(echo /opt/balsa-*/bin):$PATH\n";
        machines.on(CLIENT, hosts + image + """
            cp /opt/balsa-*/share/kubernetes/balsa.yaml .; ln -s /opt/balsa-*/bin/balsa
            kubectl() { local name=$4; shift 4; install -D -t $MACHINES/$name "${@#--from-file=}"; }
            """ + block("installing", "create secret") + "cp node.conf $MACHINES");
        List<String> secret =
                machines.on(CLIENT, "ls $MACHINES/balsa-tls").lines().toList();
        for (int id = 1; id <= 3; id++) {
            String mounts = Manifest.secretFiles(id, secret).entrySet().stream()
                    .map(file -> "install -D -m 440 -g 10001 $MACHINES/balsa-tls/%s %s\n"
                            .formatted(file.getValue(), file.getKey()))
                    .collect(Collectors.joining());
            machines.on(id, hosts + image + mounts + "NODE_ID=" + id + "\n" + """
                install -D -t /etc/balsa $MACHINES/node.conf
                cd /var/lib/balsa; chown 10001 .
                sudo -u 10001 balsa node --config /etc/balsa/node.conf > $MACHINE/log 2>&1 &
                """);
        }
        List.of(1, 2, 3).forEach(machines::awaitReady);

        String status = block("installing", "kubectl exec").replace("kubectl exec balsa-1 --", "");
        assertThat(machines.on(1, "until " + status + " do sleep 2; done"))
                .contains("all members are healthy", "require");
        assertOnlyCertificatesAndProbesGetIn();
    }

    private void assertOnlyCertificatesAndProbesGetIn() {
        String plain = REDIS + "-h balsa-2.balsa ";
        String tls = plain + "--tls --cacert certs/ca.pem ";
        assertThat(machines.on(CLIENT, plain + "incr n || true")).contains("plain text refused");
        assertThat(machines.on(CLIENT, tls + "incr n")).startsWith("NOAUTH");
        assertThat(machines.on(CLIENT, tls + "--cert certs/shop.pem --key certs/shop.key incr n"))
                .startsWith("1");
        // The kubelet probes a pod by its address.
        String curl = "curl -s -o /dev/null -w '%{http_code}' http://10.0.0.2:9187";
        assertThat(machines.on(CLIENT, curl + "/readyz")).isEqualTo("200");
        assertThat(machines.on(CLIENT, curl + "/metrics")).isEqualTo("403");
    }
}
