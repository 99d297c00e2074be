package io.balsa.server.ethernet;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.harness.CleanUp;
import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * Machines on an {@link Ethernet}, with the manual's addresses 10.0.0.N, and each with its own users and system directories. The scripts
 * in the test resources stand in for docker, ssh, scp, sudo and systemctl. Everything ends with the test.
 */
final class Machines {
    /** One script may install three nodes, or train an AOT cache, for which {@code service.sh} allows five minutes. */
    private static final Duration LONGEST_SCRIPT = Duration.ofMinutes(20);

    private static final Path SCRIPTS = ManualPage.ROOT.resolve("testing/system-tests/src/test/resources/machine");

    /** Functions and variables last from one script to the next, as in a terminal. */
    private static final String SESSION = """
        [ ! -e "$MACHINE/session" ] || source "$MACHINE/session"
        trap '{ export -p; declare -f; } >"$MACHINE/session.$$"; mv "$MACHINE/session.$$" "$MACHINE/session"' EXIT
        set -ae
        """;

    private final Path folder;

    Machines(Path folder) {
        this.folder = folder;
    }

    /** @param numbers the last byte of each machine's address */
    void boot(int... numbers) {
        Ethernet network = CleanUp.later(new Ethernet(numbers.length));
        network.build();
        for (int i = 0; i < numbers.length; i++) {
            network.program(i + 1, List.of("unshare", "--mount", "sh", SCRIPTS + "/boot", address(numbers[i])))
                    .env("MACHINES", folder)
                    .started()
                    .awaitOutput("booted");
            // A failed test prints the output of its programs.
            Program.of("tail", "-F", home(numbers[i]).resolveSibling("log")).started();
        }
    }

    static void assumePossible() throws IOException {
        List.of("bash", "curl", "nsenter", "setpriv", "useradd").forEach(Program::assumeInstalled);
        assumeTrue(Ethernet.isPossible(), "needs root, and the tools for network namespaces");
        assumeTrue(Files.readString(Path.of("/proc/filesystems")).contains("overlay"), "needs overlayfs");
    }

    Path home(int machine) {
        return folder.resolve(address(machine)).resolve("home");
    }

    /** Runs a Bash script as root in the home directory, and returns its output. It must succeed. */
    String on(int machine, String script) {
        return start(machine, script).assertExit(0, LONGEST_SCRIPT);
    }

    Program start(int machine, String script) {
        return Program.of("sh", SCRIPTS.resolve("ssh"), address(machine), SESSION + script)
                .env("MACHINES", folder)
                .started();
    }

    /** Waits for the end of the machine's service. */
    int exitCode(int machine) {
        return start(machine, "until [ -s $MACHINE/exit ]; do sleep 0.1; done; exit $(cat $MACHINE/exit)")
                .awaitExit();
    }

    void awaitReady(int machine) {
        on(machine, "until curl -fs http://127.0.0.1:9187/readyz; do [ ! -s $MACHINE/exit ]; sleep 0.5; done");
    }

    private static String address(int machine) {
        return "10.0.0." + machine;
    }
}
