package io.balsa.cli.doctor;

import io.balsa.api.Member;
import io.balsa.config.BalsaConfig;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.transport.aeron.OffloadProbe;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import org.jspecify.annotations.Nullable;

/** Whether the node can send and receive many datagrams in one system call. */
final class UdpOffload {
    private static final String WHAT = "UDP offload";
    private static final String COST = "; between machines, commands take more processor time";
    private static final int UDP_AND_IPV4_HEADERS = 28;
    private static final int UDP_AND_IPV6_HEADERS = 48;
    private static final int MTU_ALIGNMENT = 32;

    private UdpOffload() {}

    static Finding look(BalsaConfig config) {
        AeronConfig transport = config.section(AeronConfig.class);
        if (!transport.udp().offload()) {
            return Finding.ok(WHAT, "is turned off by balsa.transport.udp.offload");
        }
        if (transport.driver().mode() != AeronConfig.DriverMode.EMBEDDED) {
            return Finding.ok(WHAT, "is not used, because only the embedded media driver has it");
        }
        if (!System.getProperty("os.name").equals("Linux")) {
            return Finding.ok(WHAT, "is not used, because only Linux has it");
        }
        String obstacle = OffloadProbe.obstacle();
        if (obstacle != null) {
            return Finding.warn(
                    WHAT,
                    "does not work: " + obstacle + COST,
                    "use Linux 5.0 or later and the flags of jvm.args, or set balsa.transport.udp.offload = false");
        }
        Finding ofInterface = lookAtInterface(config, transport.udp().mtu());
        return ofInterface != null
                ? ofInterface
                : Finding.ok(WHAT, "works on this machine; the node logs any path that does not carry it");
    }

    private static @Nullable Finding lookAtInterface(BalsaConfig config, int datagramLength) {
        Member self = config.cluster().initialMembers().find(config.cluster().nodeId());
        InetAddress address = self == null ? null : Sockets.placeOf(self).getAddress();
        try {
            NetworkInterface device = address == null ? null : NetworkInterface.getByInetAddress(address);
            return device == null
                    ? null
                    : judgeMtu(device.getName(), device.getMTU(), address instanceof Inet6Address, datagramLength);
        } catch (SocketException e) {
            return null;
        }
    }

    /** The kernel fragments a single datagram that is too long, but refuses a run of them. @return null if datagrams fit */
    static @Nullable Finding judgeMtu(String device, int mtu, boolean isV6, int datagramLength) {
        int room = mtu - (isV6 ? UDP_AND_IPV6_HEADERS : UDP_AND_IPV4_HEADERS);
        return mtu <= 0 || datagramLength <= room
                ? null
                : Finding.warn(
                        WHAT,
                        "does not work: datagrams of " + datagramLength + " bytes do not fit the MTU of " + device
                                + ", " + mtu + COST,
                        "set balsa.transport.udp.mtu = " + room / MTU_ALIGNMENT * MTU_ALIGNMENT);
    }
}
