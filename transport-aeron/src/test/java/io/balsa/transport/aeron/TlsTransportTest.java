package io.balsa.transport.aeron;

import io.balsa.spi.TransportContract;
import io.balsa.spi.TransportFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;

class TlsTransportTest extends TransportContract {
    @TempDir
    Path directory;

    @Override
    protected TransportFixture fixture() {
        return new TlsFixture(directory);
    }
}
