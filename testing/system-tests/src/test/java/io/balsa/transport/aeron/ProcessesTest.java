package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Membership;
import io.balsa.harness.Program;
import io.balsa.spi.RecordedFrames;
import io.balsa.spi.Transport;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The other member is a process, and is stopped and killed. */
@Timeout(120)
@EnabledOnOs({OS.LINUX, OS.MAC})
@Tag("thorough")
class ProcessesTest {
    @TempDir
    Path parent;

    private final RecordedFrames heard = new RecordedFrames();

    @Test
    void linksComeBackAfterAStopBeyondAllTimeoutsAndAfterAKill() throws IOException, InterruptedException {
        try (AeronFixture fixture = new AeronFixture(Configs.fast())) {
            Membership members = fixture.membership();
            Transport one = fixture.open(1);
            one.connect(members);
            List<String> addresses =
                    members.all().stream().map(member -> member.address()).toList();
            Program two = Program.java(EchoNode.class, addresses.subList(0, 2), parent)
                    .started();
            untilEchoed(one);
            // As another container would that shares the directory: here the ids of processes are no help.
            DriverDirectory.deleteStale(parent, "test.0.2");
            DriverDirectory.deleteStale(parent, "test.0.4");
            assertThat(parent.toFile().list()).hasSize(1);
            two.stop();
            Turns.until(() -> Turns.turn(one, heard) && !Turns.send(one, 2));
            two.resume();
            untilEchoed(one);
            two.kill();
            two.start();
            untilEchoed(one);
            assertThat(parent.toFile().list()).as("directories of drivers").hasSize(1);
        }
    }

    private void untilEchoed(Transport one) {
        // What was under way before may still come.
        for (int i = 0; i < 3; i++) {
            heard.fromPeers.clear();
            Turns.until(() -> {
                Turns.send(one, 2);
                Turns.turn(one, heard);
                return !heard.fromPeers.isEmpty();
            });
        }
    }
}
