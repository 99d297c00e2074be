package io.balsa.server.ethernet;

import static io.balsa.server.ethernet.ManualPage.block;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the commands of docs/deploying.md, and of the other procedures with TLS, from the starter project's jar and the tarball. */
@Tag("thorough")
class DeploymentTest {
    private static final int WORKSTATION = 100;
    private static final String PACKAGE = "mvn -q package";
    private static final String UNPACK = "tar -xzf '" + StarterProject.TARBALL + "' --strip-components=1\n";
    private static final String HOSTS = "hosts/operating-hosts";
    private static final String ROLLBACK = "cp $backup.jar";
    private static final String AWAIT_HEALTH = "until balsa status $cluster; do sleep 2; done";
    private static final String AS_THE_NODE = "sudo -u balsa /opt/balsa/bin/balsa";

    private Machines machines;
    private StarterProject project;

    @BeforeAll
    static void needsNamespacesAndTheTarball() throws IOException {
        Machines.assumePossible();
        assumeTrue(Files.exists(StarterProject.TARBALL), "mvn package builds the tarball");
    }

    @BeforeEach
    void prepare(@TempDir Path folder) {
        machines = new Machines(folder);
        project = new StarterProject(machines.home(WORKSTATION).resolve("counter"));
    }

    @Test
    void thePageLeadsFromTheCounterToItsSecondRelease() throws IOException {
        boot(WORKSTATION, 1, 2, 3);
        StringBuilder output = new StringBuilder();
        for (ManualPage.Block block : ManualPage.read("deploying").blocks()) {
            switch (block.language()) {
                case "sh" -> output.append(block.text().startsWith(ROLLBACK) ? "" : type(block.text()));
                case "java" -> project.save(block.text());
                case "diff" -> project.patch("Counter", block.text());
                default ->
                    assertThat(project.directory().resolve("deploy/node.conf")).hasContent(block.text());
            }
        }

        assertThat(output)
                .containsSubsequence(
                        "all members are healthy", "the counter is 5\n", "upgrades are held", "the counter is 0\n");
        assertThat(machines.on(1, "ls /opt/my-service")).isEqualTo("my-service.jar\nservice.sh\n");
    }

    /** {@link AotCacheTest} has the caches that do not fit. */
    @Test
    void aCacheIsMadeOnRequestBesideTheRunningNode() throws IOException {
        boot(WORKSTATION, 1);
        type("echo '" + alone(1, "10.0.0.1:9001").replace("balsa.node.address = \"\", ", "") + "' >> deploy/node.conf");
        type(block("deploying", "tarball=") + block("deploying", "balsa cert"));
        type(block("deploying", "install_node()").replaceAll("install_node [23] .*", ""));
        assertThat(usesCache(1)).isFalse();

        // The stand-in for systemd adds this option.
        machines.on(1, "JDK_JAVA_OPTIONS=-XX:TieredStopAtLevel=1\n" + block("tuning", "service.sh train"));
        machines.awaitReady(1);

        assertThat(usesCache(1)).isTrue();
    }

    private boolean usesCache(int machine) {
        return machines.on(machine, "cat /proc/$(cat $MACHINE/service)/maps").contains(".aot");
    }

    @Test
    void aReleaseIsRolledBackAfterASecondAttemptThatDoesNotStart() throws IOException {
        deploy(WORKSTATION, 1, 2, 3);
        type(block("deploying", "backup="));
        project.patch("Counter", block("deploying", "highestVersion"));
        type(block("deploying", "release_node()"));
        machines.on(1, "echo broken > my-service.jar; install my-service.jar /opt/my-service; systemctl restart balsa");
        assertThat(machines.exitCode(1)).isEqualTo(1);

        type(block("deploying", ROLLBACK));

        assertThat(type(block("deploying", "upgrade release")))
                .contains("the counter is -95\n")
                .doesNotContain("waits for");
    }

    @Test
    void oneAddressChangesAndThenAll() throws IOException {
        deploy(WORKSTATION, 1, 2, 3);
        operate(block("membership", "3=10.0.0.33:9001"));
        machines.on(3, "sed -i s/10.0.0.3:/10.0.0.33:/ /etc/balsa/*.conf");
        machines.on(3, changeAddress("10.0.0.33") + "systemctl restart balsa");
        assertThat(type(AWAIT_HEALTH)).containsPattern("10.0.0.33:9001 .* ok");

        String scrape = "curl -fsS --cacert certs/ca.pem --cert certs/admin.pem --key certs/admin.key"
                + " https://10.0.0.33:9187/metrics";
        assertThat(type("! " + scrape)).contains("subject name");
        operate(block("membership", "--out moved") + "scp moved/member-3.* root@10.0.0.3:");
        machines.on(3, "cp member-3.* /etc/balsa/certs");
        type("until " + scrape + " -o /dev/null; do sleep 1; done");

        String renumber = "sed -i -E 's/10.0.0.(.)3?:/10.0.1.\\1:/' ";
        List.of(1, 2, 3).forEach(id -> machines.on(id, "systemctl stop balsa;" + renumber + "/etc/balsa/*.conf"));
        List.of(1, 2, 3).forEach(id -> machines.on(id, changeAddress("10.0.1." + id) + "systemctl start balsa"));
        type(renumber + "deploy/node.conf;" + AWAIT_HEALTH);
        assertThat(operate(block("membership", "member list"))).contains("10.0.1.1:", "10.0.1.2:", "10.0.1.3:");
        assertThat(add("10.0.1.3", 1)).contains("the counter is 6\n");
    }

    private static String changeAddress(String address) {
        return "ip address flush dev eth0; ip address add " + address + "/16 dev eth0\n";
    }

    @Test
    void aMemberIsReplacedAndDenied() throws IOException {
        deploy(WORKSTATION, 1, 2, 3, 4);
        assertOnlyCertificatesGetIn();
        operate(block("membership", "balsa cert") + "install_node 4 10.0.0.4");
        String denial = "balsa.security.denied += member-3";
        assertThat(operate(block("membership", "member replace"))).contains(denial);
        assertThat(machines.exitCode(3)).as("a removed member stays down").isEqualTo(2);

        machines.on(4, "echo '" + denial + "' >> /etc/balsa/node.conf");
        machines.on(4, "until grep member-3 $MACHINE/log; do sleep 0.5; done");
        assertThat(type("! balsa status ${cluster//admin/member-3} --address 10.0.0.4:9001"))
                .contains("denied");
        assertThat(add(4, 1)).contains("the counter is 6\n");
        assertTheUnitIsValidAndAWrongFileIsNotRestarted();
    }

    private void assertOnlyCertificatesGetIn() {
        assertThat(type("! balsa status --address 10.0.0.1:9001")).contains("TLS");
        assertThat(type("curl -fsS --cacert certs/ca.pem --cert certs/admin.pem --key certs/admin.key"
                        + " https://10.0.0.2:9187/metrics"))
                .contains("balsa_tls_mode");
        assertThat(machines.on(3, "find . /etc/balsa -name '*.key'")).isEqualTo("/etc/balsa/certs/member-3.key\n");
    }

    private void assertTheUnitIsValidAndAWrongFileIsNotRestarted() {
        machines.on(2, "echo 'balsa.node.di = 2' >> /etc/balsa/machine.conf; systemctl restart balsa");
        assertThat(machines.exitCode(2)).isEqualTo(2);
        if (Program.find("systemd-analyze").isPresent()) {
            assertThat(machines.on(2, "systemd-analyze verify --man=no /etc/systemd/system/balsa.service"))
                    .doesNotContain("balsa.service");
        }
    }

    @Test
    void aStandbySiteIsSwitchedToPromotedAndLeftAgain() throws IOException {
        deploy(WORKSTATION, 1, 2, 3, 4);
        operate(block("membership", "balsa cert") + "install_node 4 10.0.0.4");
        operate(block("standby", "--learner 4=").replaceFirst("(?s)4=.*", "4=10.0.0.4:9001"));
        assertThat(operate(block("standby", "conf 4 5 6").replace("5 6", "--fewer-voters")))
                .containsPattern("4 +leader");
        operate(block("standby", "conf 1 2 3"));
        for (int voter : List.of(1, 2, 3)) {
            machines.on(voter, "kill -9 $(cat $MACHINE/service)");
        }
        String promote = block("standby", "promote.sh --yes")
                .replaceFirst(".*changes nothing", "")
                .replace("standby-1 standby-2 standby-3", "10.0.0.4");
        machines.on(4, "while curl -fs http://127.0.0.1:9187/readyz; do sleep 0.5; done");
        assertThat(type("cd balsa-*/share/standby\n" + promote)).contains("promoted: node 4 leads");
        assertThat(add(4, 1)).contains("the counter is 6\n");

        machines.on(1, "systemctl start balsa");
        assertThat(machines.exitCode(1)).as("the older history stays down").isEqualTo(2);
        returnToTheFirstSite();
    }

    private void returnToTheFirstSite() throws IOException {
        String deny = "printf 'balsa.security.denied += member-%s\\n' 1 2 3 >> ";
        List.of(1, 2, 3).forEach(id -> machines.on(id, "mv /var/lib/balsa/{data,old-data}"));
        machines.on(4, deny + "/etc/balsa/node.conf");
        type(deny + "deploy/node.conf; sed -i '/id = [23]/d; s/id = 1/id = 4/; s/0.1:/0.4:/' deploy/*.conf");
        for (int machine : List.of(1, 2, 3)) {
            String member = (machine + 6) + "=10.0.0." + machine;
            operate(block("membership", "balsa cert").replace("4=10.0.0.4", member));
            type("install_node " + member.replace('=', ' '));
        }
        operate(block("standby", "--learner 7="));
        assertThat(operate(block("standby", "conf 7 8 9")))
                .containsPattern("[789] +leader")
                .containsPattern("4 +learner");
        assertThat(add(1, 1)).contains("the counter is 7\n");
    }

    @Test
    void backupsBecomeDrillsAndARenamedCluster() throws IOException {
        boot(WORKSTATION, 1, 2, 3);
        type("echo 'balsa.security.feed-readers = [backup]' >> deploy/node.conf");
        deploy();
        onNode(1, block("backup", "balsa backup").replace("data/node-1", "data"));
        String follow = block("backup", "--cacert").replace("./balsa backup", "exec balsa backup");
        try (Program backup = machines.start(WORKSTATION, "cd counter\n" + forTheWorkstation(follow))) {
            backup.awaitOutput("complete as of");
        }
        operate(block("backup", "--verify"));
        drillFromTheContinuousBackup();
        drillFromACopyOfNodeThree();

        machines.on(2, "systemctl stop balsa");
        type("echo 'balsa.cluster.name = next, " + alone(1, "10.0.0.1:9001") + "' >> deploy/node.conf");
        operate(block("security", "--dir new-certs --client shop:write\n"));
        type("cp new-certs/* certs; scp deploy/node.conf certs/{ca.pem,member-1.*} root@10.0.0.1:");
        machines.on(1, "systemctl stop balsa; cp node.conf /etc/balsa\n" + block("installing", "ca.pem"));
        onNode(1, "mv data old-data\n" + block("backup", "restore balsa.backup") + "systemctl start balsa");
        type("sed -i 's/\"app\"/\"next\"/' src/main/java/Shop.java");
        assertThat(add(1, 3)).contains("the counter is 8\n");
    }

    private void drillFromTheContinuousBackup() throws IOException {
        type("(cat deploy/machine.conf; sed '/^include/d; s/certs/drill-certs/' deploy/node.conf; echo '"
                + alone(1, "10.0.0.100:9001") + "') > drill1.conf");
        operate(block("recovery", "balsa cert")
                + block("recovery", "orders.backup").replace("orders.", "balsa-"));
        String plainJar = "cd counter; exec java $BALSA_JAVA_OPTS -jar target/my-service.jar drill1.conf";
        try (Program drill = machines.start(WORKSTATION, plainJar)) {
            drill.awaitOutput("is LEADER");
            type("sed 's/certs/drill-certs/g' -i.original src/main/java/Shop.java");
            assertThat(add(WORKSTATION, 1)).contains("the counter is 6\n");
            type("mv src/main/java/Shop.java{.original,}");
        }
    }

    private void drillFromACopyOfNodeThree() throws IOException {
        String settings = alone(3, "10.0.0.33:9001") + ", balsa.journal.directory = /var/lib/balsa/copy";
        machines.awaitReady(3);
        machines.on(3, "systemctl stop balsa; ip address add 10.0.0.33/16 dev eth0");
        onNode(3, "cp -a data copy; echo '" + settings + "' >> /etc/balsa/node.conf");
        onNode(3, block("recovery", "--drill --yes").replace("drill4", "node1") + "systemctl start balsa");
        assertThat(add(33, 2)).contains("the counter is 7\n");
    }

    @Test
    void theBundledServerIsInstalledAndRestartedUnderAHold() throws IOException {
        machines.boot(1);
        Files.copy(StarterProject.TARBALL, machines.home(1).resolve(StarterProject.TARBALL.getFileName()));
        machines.on(1, block("installing", "useradd") + "sed -i s/127.0.0.1:/10.0.0.1:/ /etc/balsa/node.conf");
        machines.on(1, "ln -s /opt/balsa/bin/balsa; cp /etc/balsa/node.conf node1.conf\n" + block("security", "cert"));
        machines.on(1, "echo '" + block("security", "mode = require") + "' >> /etc/balsa/node.conf");
        machines.on(1, "cd certs\n" + block("installing", "ca.pem"));
        machines.on(1, block("installing", "daemon-reload").replaceFirst("journalctl.*", ""));
        machines.awaitReady(1);

        assertThat(machines.on(1, block("security", "status --address"))).contains("node 1 leads", "require");
        assertThat(onNode(1, block("develop/releasing", "upgrade hold").replaceFirst("#.*", "systemctl restart balsa")))
                .contains("upgrades are held", "upgrades are released");
    }

    @Test
    void aHostIsReplacedAndDenied() throws IOException {
        machines.boot(1);
        machines.on(1, UNPACK + block("security", "cert").replace("./", "bin/").replace("node1", "conf/host1"));
        machines.on(1, "ln -s ../certs conf; echo '" + block("security", "mode = require") + "' >> conf/hosts.conf");
        onHosts(block(HOSTS, "host3.conf &"));
        onHosts("for id in 1 2 3; do until curl -fs http://127.0.0.1:711$id/readyz; do sleep 1; done; done");
        onHosts(block(HOSTS, "group create"));
        onHosts(block("membership", "balsa cert").replace("node1", "conf/host1"));

        String denial = "balsa.security.denied += member-3";
        assertThat(onHosts(block(HOSTS, "host replace"))).contains(denial);
        onHosts("while curl -s http://127.0.0.1:7113/livez; do sleep 1; done");
        onHosts("sed -i 's/id = 3/id = 4/; s/9013/9014/' conf/hosts.conf; echo '" + denial + "' >> conf/hosts.conf");
        onHosts("until [ $(grep -c member-3 $MACHINE/log) -ge 3 ]; do sleep 1; done");

        String status = "./balsa status --config conf/host4.conf";
        onHosts("until " + status + "; do sleep 2; done");
        assertThat(onHosts("./balsa group list --config conf/host4.conf")).containsPattern("orders-1 .*\\b4\\b");
        assertThat(onHosts("! " + status + " --cert certs/member-3.pem --key certs/member-3.key"))
                .contains("denied");
    }

    /** Adapts the commands to the tarball, as docs/installing.md says. */
    private String onHosts(String commands) {
        String adapted = commands.replace("./balsa", "bin/balsa").replace("examples/redis/conf", "conf");
        return machines.on(1, adapted.replace(" &\n", " >> $MACHINE/log 2>&1 &\n"));
    }

    private void boot(int... numbers) throws IOException {
        machines.boot(numbers);
        project.create();
    }

    private void deploy(int... numbers) throws IOException {
        boot(numbers);
        deploy();
    }

    /** Follows the page until the counter is 5. */
    private void deploy() throws IOException {
        for (String step : List.of("tarball=", "balsa cert", "install_node()")) {
            type(block("deploying", step));
        }
        project.save(block("deploying", "class Shop"));
        type(block("deploying", "Shop 5"));
    }

    /** Runs commands in the project on the workstation. This build has made the tarball already. */
    private String type(String commands) {
        if (commands.contains(PACKAGE)) {
            project.build();
        }
        String others = commands.replace(PACKAGE, "true").replaceFirst("mvn .* -pl :balsa-distribution -am", "true");
        return machines.on(WORKSTATION, "cd counter\n" + others);
    }

    private String operate(String commands) {
        return type(forTheWorkstation(commands));
    }

    /** This and {@link #onNode} adapt the commands of other pages as the end of docs/deploying.md says. */
    private static String forTheWorkstation(String commands) {
        return commands.replace("./balsa", "balsa")
                .replace("cert --config node1.conf", "cert --config deploy/node.conf")
                .replaceAll("--config node\\d.conf", "\\$cluster");
    }

    private String onNode(int machine, String commands) {
        String adapted = commands.replace("./balsa", AS_THE_NODE).replace("node1.conf", "/etc/balsa/node.conf");
        return machines.on(machine, "cd /var/lib/balsa\n" + adapted);
    }

    /** Runs the page's client with the address of one machine. */
    private String add(int machine, int amount) {
        return add("10.0.0." + machine, amount);
    }

    private String add(String address, int amount) {
        return type("""
            sed 's/List.of([^)]*)/List.of("%s:9001")/' src/main/java/Shop.java > Shop.java
            /opt/jdk/bin/javac -J-XX:TieredStopAtLevel=1 -cp target/my-service.jar -d client Shop.java
            java @jvm.args $BALSA_JAVA_OPTS -cp client:target/my-service.jar Shop %d
            """.formatted(address, amount));
    }

    private static String alone(int id, String address) {
        return "balsa.node.address = \"\", balsa.cluster.members = [{ id = %d, address = \"%s\" }]"
                .formatted(id, address);
    }
}
