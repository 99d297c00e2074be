package io.balsa.transport.aeron;

import io.balsa.spi.ClientTransportContract;
import io.balsa.spi.TransportFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

@Tag("thorough")
class TlsClientTransportTest extends ClientTransportContract {
    @TempDir
    Path directory;

    @Override
    protected TransportFixture fixture() {
        return new TlsFixture(directory);
    }
}
