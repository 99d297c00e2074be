package io.balsa.server.nat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.api.Identity;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.harness.Program;
import io.balsa.internal.security.CertificateName;
import io.balsa.server.cli.BalsaCommand;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Tag("thorough")
@Timeout(300)
class NatTest {
    private static final CertificateName CLIENT =
            new CertificateName.Client("nat", new Identity("admin", Identity.Role.OPERATE));

    @TempDir
    private Path directory;

    @ParameterizedTest
    @CsvSource({"nodes, off", "hosts, require"})
    void aClientBehindAMasqueradeSurvivesAFlushedTableAndAKilledLeader(String kind, String tls) throws Exception {
        assumeTrue(NatNetwork.isPossible(), "needs root, ip, nft and conntrack");
        try (NatNetwork network = new NatNetwork()) {
            network.build();
            List<Program> members = new ArrayList<>();
            for (int id = 1; id <= 3; id++) {
                members.add(network.start("outside", NatProgram.class, List.of("member", kind, memberFile(id, tls))));
            }
            members.forEach(member -> assertThat(member.readLine()).isEqualTo("started"));
            Program client = network.start("inside", NatProgram.class, List.of("client", kind, file(CLIENT, tls, "")));
            assertThat(client.readLine()).isEqualTo("started");
            assertThat(ask(client)).asInt().isEqualTo(NatProgram.COMMANDS);

            network.flushConnections();
            assertThat(ask(client)).asInt().isEqualTo(2 * NatProgram.COMMANDS);

            String list = "member list --address " + String.join(",", NatNetwork.MEMBERS)
                    + (tls.equals("off")
                            ? ""
                            : " " + certificates().options(CLIENT).strip());
            Program command = network.start("inside", BalsaCommand.class, List.of(list.split(" ", -1)));
            command.assertExit(0);
            assertThat(command.process().inputReader().readAllAsString()).contains(NatNetwork.MEMBERS);

            await().atMost(Duration.ofMinutes(1))
                    .until(
                            () -> members.stream()
                                    .filter(member -> ask(member).equals("LEADER"))
                                    .findAny(),
                            Optional::isPresent)
                    .orElseThrow()
                    .kill();
            assertThat(ask(client)).asInt().isEqualTo(3 * NatProgram.COMMANDS);
        }
    }

    private String memberFile(int id, String tls) throws IOException {
        String members = IntStream.rangeClosed(1, 3)
                .mapToObj(other -> "{ id = %d, address = \"%s\" }".formatted(other, NatNetwork.MEMBERS.get(other - 1)))
                .collect(Collectors.joining(", "));
        return file(
                new CertificateName.Member("nat", id),
                tls,
                "balsa { node.id = %d, cluster { name = nat, members = [%s] } }\n".formatted(id, members));
    }

    private String file(CertificateName holder, String tls, String settings) throws IOException {
        certificates()
                .issue(
                        List.of(new CertificateFiles.Request(holder, List.of())),
                        Duration.ofDays(365),
                        Duration.ofDays(730));
        String drivers = "balsa.transport.driver.directory = \"" + directory + "\"\n";
        return Files.writeString(
                        Files.createTempFile(directory, "", ".conf"),
                        settings + drivers + certificates().settings(holder, tls))
                .toString();
    }

    private CertificateFiles certificates() {
        return new CertificateFiles(directory, directory);
    }

    private static String ask(Program program) {
        program.writeLine("");
        return program.readLine();
    }
}
