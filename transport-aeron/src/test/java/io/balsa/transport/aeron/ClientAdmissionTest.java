package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.transport.aeron.StreamGate.Setup;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ClientAdmissionTest {
    @ParameterizedTest
    @CsvSource({"8, 4", "1024, 10", "unlimited, 10"})
    void clientsGetAtMostHalfOfTheOpenFiles(String softLimit, int admitted, @TempDir Path directory)
            throws IOException {
        Path limits = Files.writeString(directory.resolve("limits"), """
            Max processes             2                    2                    processes
            Max open files            %-20s 524288               files
            """.formatted(softLimit));
        ClientAdmission admission =
                new ClientAdmission(2, 10, AeronConfig.defaults().links(), new ErrorLog("test"), limits);
        for (int id = 0; id < admitted; id++) {
            assertThat(admission.refusal(client(id))).isNull();
            assertThat(admission.tryLink(client(id))).isTrue();
        }

        assertThat(admission.refusal(client(admitted))).isEqualTo(Rejection.TOO_MANY_CLIENTS);
        assertThat(admission.tryLink(client(admitted))).isFalse();
        assertThat(admission.refusal(setup(Channels.PEER_STREAM, admitted))).isNull();

        admission.onUnlinked(client(0));
        assertThat(admission.refusal(client(admitted))).isNull();
    }

    @Test
    void newClientsWaitWhileTheDriverIsOpeningManyLinks() {
        ClientAdmission admission =
                new ClientAdmission(2, 100, AeronConfig.defaults().links(), new ErrorLog("test"));
        long nowNs = System.nanoTime();
        for (int id = 0; id < ClientAdmission.MAX_OPENING; id++) {
            assertThat(admission.defers(client(id), nowNs)).isFalse();
            admission.onAdmitted(client(id));
        }

        assertThat(admission.defers(client(100), nowNs)).isTrue();
        assertThat(admission.defers(client(0), nowNs)).isFalse();
        assertThat(admission.defers(setup(Channels.PEER_STREAM, 100), nowNs)).isFalse();

        admission.onReplyStream(client(0));
        assertThat(admission.defers(client(100), nowNs)).isFalse();
        admission.onAdmitted(client(100));
        assertThat(admission.defers(client(101), nowNs)).isTrue();
        assertThat(admission.defers(client(101), System.nanoTime() + 3_000_000_000L))
                .as("streams that never got buffers")
                .isFalse();
    }

    private static Setup client(int id) {
        return setup(Channels.CLIENT_STREAM, id);
    }

    private static Setup setup(int stream, int id) {
        return new Setup(stream, id, 0, 64 * 1024, true, InetAddress.getLoopbackAddress());
    }
}
