package io.balsa.internal.runtime;

import io.balsa.codec.MessageHeaderEncoder;
import io.balsa.spi.ClientTransport;
import io.balsa.spi.Transport;
import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.function.UnaryOperator;
import org.agrona.MutableDirectBuffer;

/** Lets a node pass for one of an earlier release: its frames to members name an earlier version of the schema. */
public final class EarlierRelease {
    private EarlierRelease() {}

    /** For {@link TurnedCluster#aroundTransports}. */
    public static UnaryOperator<Transport> speaking(int version) {
        return naming(version, Set.of("send"));
    }

    /** As {@link #speaking}, and also to clients. */
    public static UnaryOperator<Transport> answering(int version) {
        return naming(version, Set.of("send", "reply"));
    }

    /** The same for a client's frames. */
    public static ClientTransport asking(int version, ClientTransport transport) {
        if (version == MessageHeaderEncoder.SCHEMA_VERSION) {
            return transport;
        }
        return (ClientTransport) Proxy.newProxyInstance(
                ClientTransport.class.getClassLoader(),
                new Class<?>[] {ClientTransport.class},
                (_, method, arguments) -> {
                    if (method.getName().equals("send")) {
                        new MessageHeaderEncoder()
                                .wrap((MutableDirectBuffer) arguments[0], (Integer) arguments[1])
                                .version(version);
                    }
                    return method.invoke(transport, arguments);
                });
    }

    private static UnaryOperator<Transport> naming(int version, Set<String> methods) {
        return transport -> (Transport) Proxy.newProxyInstance(
                Transport.class.getClassLoader(), new Class<?>[] {Transport.class}, (proxy, method, arguments) -> {
                    if (methods.contains(method.getName())) {
                        new MessageHeaderEncoder()
                                .wrap((MutableDirectBuffer) arguments[1], (Integer) arguments[2])
                                .version(version);
                    }
                    return method.invoke(transport, arguments);
                });
    }
}
