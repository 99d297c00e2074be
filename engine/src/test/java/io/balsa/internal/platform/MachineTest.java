package io.balsa.internal.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** What the engine needs of the JVM and the machine, and what it says when that is missing. */
class MachineTest {
    @Test
    void missingFlagsOfTheJvmAreAllNamed() throws Exception {
        assertThatCode(JvmFlags::checkForNode).doesNotThrowAnyException();
        assertThatCode(JvmFlags::checkForClient).doesNotThrowAnyException();
        Module other = ModuleLayer.boot().findModule("java.logging").orElseThrow();
        List<String> needed = Files.readAllLines(Path.of("..", "jvm.args")).stream()
                .filter(line -> line.startsWith("--add-"))
                .toList();

        assertThat(needed).hasSize(9);
        assertThatThrownBy(() -> JvmFlags.checkForNode(Object.class.getModule(), other))
                .hasMessageStartingWith("the JVM lacks " + String.join(" ", needed) + ": ");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void aProcessorThatIsNotThereIsRefusedByName() throws Exception {
        AtomicReference<Throwable> failure = new AtomicReference<>();
        Thread thread = Thread.ofPlatform().start(() -> {
            try {
                CpuPin.pinCurrentThread(4095);
            } catch (IllegalStateException e) {
                failure.set(e);
            }
        });
        thread.join();
        assertThat(failure.get()).hasMessageContaining("balsa.loop.cpu = 4095").hasMessageContaining("errno 22");
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void threadsOfAPinnedThreadMayUseAllProcessors() throws Exception {
        String usual = processors();
        int first = Integer.parseInt(usual.split("[-,]")[0]);
        assumeTrue(!usual.equals("" + first), "this process has one processor");
        CompletableFuture<String> own = new CompletableFuture<>();
        CompletableFuture<String> started = new CompletableFuture<>();
        Thread pinned = Thread.ofPlatform().start(() -> {
            CpuPin.pinCurrentThread(first);
            own.complete(processors());
            Thread.ofPlatform().start(() -> {
                Awaitility.await().pollInSameThread().until(() -> processors().equals(usual));
                started.complete(processors());
            });
            // The other one must be free while this one lives.
            started.join();
        });

        assertThat(own.get(10, TimeUnit.SECONDS)).isEqualTo("" + first);
        assertThat(started.get(20, TimeUnit.SECONDS)).isEqualTo(usual);
        pinned.join();
    }

    private static String processors() {
        try (Stream<String> lines = Files.lines(Path.of("/proc/thread-self/status"))) {
            return lines.filter(line -> line.startsWith("Cpus_allowed_list:"))
                    .findFirst()
                    .orElseThrow()
                    .split("\t")[1];
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
