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
    @CsvSource({"16, 4", "1024, 10", "unlimited, 10"})
    void clientsGetAtMostAQuarterOfTheOpenFiles(String softLimit, int admitted, @TempDir Path directory)
            throws IOException {
        Path limits = Files.writeString(directory.resolve("limits"), """
            Max processes             2                    2                    processes
            Max open files            %-20s 524288               files
            """.formatted(softLimit));
        ClientAdmission admission = new ClientAdmission(2, 10, AeronConfig.defaults(), new ErrorLog("test"), limits);
        for (int id = 0; id < admitted; id++) {
            assertThat(admission.judge(client(id)).rejection()).isNull();
            assertThat(admission.tryLink(client(id))).isTrue();
        }

        assertThat(admission.judge(client(admitted)).rejection()).isEqualTo(Rejection.TOO_MANY_CLIENTS);
        assertThat(admission.tryLink(client(admitted))).isFalse();
        assertThat(admission.judge(setup(Channels.PEER_STREAM, admitted)).rejection())
                .isNull();

        admission.onUnlinked(client(0));
        assertThat(admission.judge(client(admitted)).rejection()).isNull();
    }

    @Test
    void spareLinksCountOnlyAgainstOtherSpareLinks() {
        ClientAdmission admission = new ClientAdmission(2, 1, AeronConfig.defaults(), new ErrorLog("test"));
        Setup spare =
                new Setup(Channels.CLIENT_STREAM, 1, 0, 64 * 1024, true, true, false, InetAddress.getLoopbackAddress());
        assertThat(admission.judge(spare).isAdmitted()).isTrue();
        assertThat(admission.tryLink(client(0))).isTrue();

        admission.setSpare(client(0), true);
        assertThat(admission.judge(spare).rejection()).isEqualTo(Rejection.TOO_MANY_CLIENTS);
        assertThat(admission.judge(client(1)).isAdmitted()).isTrue();

        admission.setSpare(client(0), false);
        assertThat(admission.judge(client(1)).rejection()).isEqualTo(Rejection.TOO_MANY_CLIENTS);
    }

    @Test
    void aFewOperatorsAreAdmittedBeyondTheLimit() {
        ClientAdmission admission = new ClientAdmission(2, 1, AeronConfig.defaults(), new ErrorLog("test"));
        assertThat(admission.tryLink(client(0))).isTrue();

        int id = 1;
        for (; id <= ClientAdmission.OPERATOR_LINKS; id++) {
            assertThat(admission.judge(client(id)).rejection()).isEqualTo(Rejection.TOO_MANY_CLIENTS);
            assertThat(admission.judge(operator(id)).isAdmitted()).isTrue();
            admission.onAdmitted(operator(id));
            assertThat(admission.tryLink(client(id)))
                    .as("an image has no flags")
                    .isTrue();
        }
        assertThat(admission.judge(operator(id)).rejection()).isEqualTo(Rejection.TOO_MANY_CLIENTS);
    }

    private static Setup operator(int id) {
        return new Setup(Channels.CLIENT_STREAM, id, 0, 64 * 1024, true, false, true, InetAddress.getLoopbackAddress());
    }

    private static Setup client(int id) {
        return setup(Channels.CLIENT_STREAM, id);
    }

    private static Setup setup(int stream, int id) {
        return new Setup(stream, id, 0, 64 * 1024, true, false, false, InetAddress.getLoopbackAddress());
    }
}
