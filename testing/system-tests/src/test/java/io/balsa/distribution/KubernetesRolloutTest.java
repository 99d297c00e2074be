package io.balsa.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The rollout script against a model of the API server. The file "down" names the pod that is not ready. */
@Tag("thorough")
class KubernetesRolloutTest {
    private static final int STILL_WAITING = 9;
    private static final String MODEL = """
        kubectl() {
            case "$1 $2" in
                "get poddisruptionbudget") echo "${BUDGET:-1} balsa" ;;
                "get statefulset")
                    case $* in
                        *updateStrategy.type*) echo "${STRATEGY:-OnDelete}" ;;
                        *) echo "2,2,new,3,$(grep -c . evicted),$((3 - $(grep -c . down)))" ;;
                    esac ;;
                "get pods") for id in 1 2 3; do grep -q "balsa-$id" evicted || echo "balsa-$id/uid"; done ;;
                "create --raw")
                    target=$(grep -o 'balsa-[0-9]')
                    if grep -qv "$target" down; then echo "Error from server (${REFUSAL:-TooManyRequests})" >&2; return 1; fi
                    echo "$target" | tee down >> evicted ;;
                *) return 1 ;;
            esac
        }
        sleep() {
            sleeps=$((${sleeps:-0} + 1))
            [ $sleeps -lt 10 ] || exit 9
            [ $((sleeps % 2)) = 1 ] || grep -q "${BROKEN:-none}" down || : > down
        }
        . "$0"
        """;

    @TempDir
    private Path folder;

    @BeforeEach
    void stopMember2() throws IOException {
        Files.writeString(folder.resolve("down"), "balsa-2\n");
        Files.createFile(folder.resolve("evicted"));
    }

    @Test
    void theMemberThatIsDownIsReplacedFirst() {
        assertThat(rollout().run()).contains("all 3 pods are up to date");
        assertThat(folder.resolve("evicted")).hasContent("balsa-2\nbalsa-1\nbalsa-3");
        assertThat(folder.resolve("down")).isEmptyFile();
    }

    @Test
    void noOtherMemberStopsWhileOneStaysDown() {
        assertThat(rollout().env("BROKEN", "balsa-2").run(STILL_WAITING)).contains("waiting");
        assertThat(folder.resolve("evicted")).hasContent("balsa-2");
    }

    @Test
    void aWeakerBudgetOrAMissingPermissionEndsIt() {
        assertThat(rollout().env("BUDGET", 2).run(1)).contains("maxUnavailable: 1");
        assertThat(rollout().env("REFUSAL", "Forbidden").run(1)).contains("Forbidden");
        assertThat(folder.resolve("evicted")).isEmptyFile();
    }

    @Test
    void aRollingUpdateIsRefused() {
        assertThat(rollout().env("STRATEGY", "RollingUpdate").run(1)).contains("RollingUpdate", "OnDelete");
        assertThat(folder.resolve("evicted")).isEmptyFile();
    }

    private Program rollout() {
        Path script = KubernetesManifestTest.TARBALL
                .resolve("share/kubernetes/rollout.sh")
                .toAbsolutePath();
        return Program.of("sh", "-c", MODEL, script, "balsa", "test").in(folder);
    }
}
