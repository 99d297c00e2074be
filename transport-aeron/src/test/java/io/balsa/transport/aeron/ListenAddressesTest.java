package io.balsa.transport.aeron;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Where a node listens. Nothing is opened here, and nothing sent. */
class ListenAddressesTest {
    private static final InetSocketAddress LEAVES_FROM = new InetSocketAddress("192.0.2.1", 41_000);

    @TempDir
    Path directory;

    @BeforeEach
    void nameHosts() throws IOException {
        Path hosts = directory.resolve("hosts");
        Files.writeString(hosts, """
            127.0.1.1 one # as Debian's installer does
            127.0.0.1 loop
            192.0.2.2 two
            """);
        System.setProperty("jdk.net.hosts.file", hosts.toString());
    }

    @AfterEach
    void forgetHosts() {
        System.clearProperty("jdk.net.hosts.file");
    }

    @Test
    void aMachineThatCallsItselfByALoopbackAddressListensWhereOthersReachItToo() {
        assertThat(doors("", "one:9001", "two:9002")).containsExactly("127.0.1.1:9001", "192.0.2.1:9001");
    }

    @Test
    void membersOfOneMachineNeedNoOtherAddress() {
        assertThat(doors("", "one:9001", "one:9002")).containsExactly("127.0.1.1:9001");
        assertThat(doors("", "one:9001", "loop:9001")).containsExactly("127.0.1.1:9001");
    }

    @Test
    void whatIsWrittenInNumbersIsTakenAtItsWord() {
        assertThat(doors("", "127.0.0.1:9001", "two:9002")).containsExactly("127.0.0.1:9001");
        assertThat(doors("", "192.0.2.7:9001", "two:9002")).containsExactly("192.0.2.7:9001");
        assertThat(doors("", "0.0.0.0:9001", "two:9002")).containsExactly("0.0.0.0:9001");
    }

    @Test
    void aConfiguredInterfaceIsTheOnlyOne() {
        assertThat(doors("0.0.0.0", "one:9001", "two:9002")).containsExactly("0.0.0.0:9001");
        assertThat(doors("::1", "one:9001", "two:9002")).containsExactly("0:0:0:0:0:0:0:1:9001");
    }

    private static List<String> doors(String bindAddress, String own, String other) {
        Member self = new Member(1, own, 1);
        Membership members = Membership.of(List.of(self, new Member(2, other, 1)));
        return new ListenAddresses(self, members, new ErrorLog("test"), to -> LEAVES_FROM)
                .find(bindAddress).stream()
                        .map(at -> at.getAddress().getHostAddress() + ":" + at.getPort())
                        .toList();
    }
}
