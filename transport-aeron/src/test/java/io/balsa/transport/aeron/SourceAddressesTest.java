package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SourceAddressesTest {
    @ParameterizedTest
    @CsvSource({
        "192.0.2.1, 198.51.100.2, 192.0.2.1",
        "2001:db8::1, 2001:db8::2, 2001:db8::1",
        "127.0.1.1 192.0.2.1, 192.0.2.2, 192.0.2.1",
        "127.0.1.1 192.0.2.1, 127.0.0.1, 127.0.1.1",
        "0.0.0.0, 192.0.2.2,",
        "::, 2001:db8::2,",
        "127.0.0.1, 192.0.2.2,",
        "192.0.2.1, 127.0.0.1,",
        "192.0.2.1, 0.0.0.0,",
        "192.0.2.1, 2001:db8::2,",
        "fe80::1, 2001:db8::2,"
    })
    void aNodeSendsFromTheListeningAddressThatCanReachThePeer(String listening, String peer, String source) {
        SourceAddresses sources = new SourceAddresses(
                Stream.of(listening.split(" ")).map(SourceAddressesTest::at).toList());

        assertThat(sources.toward(at(peer))).isEqualTo(source == null ? null : InetAddress.ofLiteral(source));
    }

    private static InetSocketAddress at(String host) {
        return new InetSocketAddress(InetAddress.ofLiteral(host), 9001);
    }
}
