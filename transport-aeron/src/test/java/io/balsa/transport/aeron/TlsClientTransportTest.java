package io.balsa.transport.aeron;

import io.balsa.spi.ClientTransportContract;
import io.balsa.spi.TransportFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class TlsClientTransportTest extends ClientTransportContract {
    @TempDir
    Path directory;

    @Override
    protected TransportFixture fixture() {
        return new TlsFixture(directory);
    }
}
