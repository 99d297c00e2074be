package io.balsa.transport.aeron;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.Linker;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.lang.invoke.MethodHandle;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.net.spi.InetAddressResolverProvider;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import org.jspecify.annotations.Nullable;

/**
 * Looks up names of hosts as the JVM does, but past its cache, which keeps what it found for 30 seconds: a member that moved is to
 * be found sooner. How long the JVM keeps names is a property of the whole process, and belongs to the application. Blocks.
 *
 * <p>Asks the operating system itself ({@code getaddrinfo}), or reads the file that {@code jdk.net.hosts.file} names. Where the
 * application brings its own name service, or native calls are not allowed, the JVM is asked, cache included.
 */
final class NameService {
    private static final String HOSTS_FILE = "jdk.net.hosts.file";
    private static final @Nullable MethodHandle GETADDRINFO =
            function("getaddrinfo", JAVA_INT, ADDRESS, ADDRESS, ADDRESS, ADDRESS);
    private static final @Nullable MethodHandle FREEADDRINFO = function("freeaddrinfo", null, ADDRESS);

    /** {@code struct addrinfo}: four ints, a length, and three pointers, of which macOS has two the other way round. */
    private static final int ADDRINFO_BYTES = 48;

    private static final int SOCKET_TYPE_AT = 8;
    private static final int DATAGRAMS = 2;
    private static final int SOCKET_ADDRESS_AT = isMac() ? 32 : 24;
    private static final int NEXT_AT = 40;

    private NameService() {}

    /** Every address of a host, in the order in which the JVM would give them. */
    static List<InetAddress> find(String host) throws UnknownHostException {
        String hostsFile = System.getProperty(HOSTS_FILE);
        List<InetAddress> found;
        if (hostsFile != null) {
            found = inFile(Path.of(hostsFile), host);
        } else if (GETADDRINFO == null || FREEADDRINFO == null || OwnService.PRESENT) {
            return List.of(InetAddress.getAllByName(host));
        } else {
            found = ofSystem(host, GETADDRINFO, FREEADDRINFO);
        }
        // The JVM knows scopes of local addresses, "localhost" in any case, and how to say that there is nothing.
        boolean isPlain = !found.isEmpty() && found.stream().noneMatch(InetAddress::isLinkLocalAddress);
        return isPlain ? sorted(found) : List.of(InetAddress.getAllByName(host));
    }

    private static List<InetAddress> sorted(List<InetAddress> found) {
        String first = System.getProperty("java.net.preferIPv6Addresses", "false");
        if (first.equalsIgnoreCase("system")) {
            return found;
        }
        boolean v6First = first.equalsIgnoreCase("true");
        return found.stream()
                .sorted((a, b) ->
                        Boolean.compare(a instanceof Inet4Address == v6First, b instanceof Inet4Address == v6First))
                .toList();
    }

    /** The lines that name the host, as in {@code /etc/hosts}. */
    static List<InetAddress> inFile(Path hosts, String host) throws UnknownHostException {
        List<InetAddress> found = new ArrayList<>();
        try {
            for (String line : Files.readAllLines(hosts)) {
                List<String> words =
                        Arrays.asList(line.replaceFirst("#.*", "").strip().split("\\s+"));
                if (words.lastIndexOf(host) > 0) {
                    found.add(InetAddress.ofLiteral(words.getFirst()));
                }
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new UnknownHostException(host + ", in " + hosts + ": " + e);
        }
        return found;
    }

    @SuppressWarnings("restricted") // as below: nothing is called where that is not granted
    private static List<InetAddress> ofSystem(String host, MethodHandle getaddrinfo, MethodHandle freeaddrinfo) {
        List<InetAddress> found = new ArrayList<>();
        try (Arena arena = Arena.ofConfined()) {
            MemorySegment hints = arena.allocate(ADDRINFO_BYTES, Long.BYTES);
            hints.set(JAVA_INT, SOCKET_TYPE_AT, DATAGRAMS);
            MemorySegment result = arena.allocate(ADDRESS);
            int error = (int) getaddrinfo.invokeExact(arena.allocateFrom(host), MemorySegment.NULL, hints, result);
            MemorySegment first = error == 0 ? result.get(ADDRESS, 0) : MemorySegment.NULL;
            for (MemorySegment next = first; next.address() != 0; ) {
                MemorySegment info = next.reinterpret(ADDRINFO_BYTES);
                found.add(KnownSenders.hostOf(
                        info.get(ADDRESS, SOCKET_ADDRESS_AT).reinterpret(KnownSenders.ADDRESS_BYTES)));
                next = info.get(ADDRESS, NEXT_AT);
            }
            if (first.address() != 0) {
                freeaddrinfo.invokeExact(first);
            }
            return found;
        } catch (Throwable e) {
            throw new IllegalStateException("getaddrinfo", e);
        }
    }

    @SuppressWarnings("restricted") // native access is granted in jvm.args; without it this is null
    private static @Nullable MethodHandle function(
            String name, ValueLayout.@Nullable OfInt result, ValueLayout... arguments) {
        if (!isMac() && !System.getProperty("os.name").equals("Linux")) {
            return null;
        }
        try {
            Linker linker = Linker.nativeLinker();
            FunctionDescriptor signature =
                    result == null ? FunctionDescriptor.ofVoid(arguments) : FunctionDescriptor.of(result, arguments);
            return linker.downcallHandle(linker.defaultLookup().findOrThrow(name), signature);
        } catch (RuntimeException e) {
            return null;
        }
    }

    private static boolean isMac() {
        return System.getProperty("os.name").startsWith("Mac");
    }

    /** Looked for once, and only when a name is. */
    private static final class OwnService {
        static final boolean PRESENT = ServiceLoader.load(
                        InetAddressResolverProvider.class, ClassLoader.getSystemClassLoader())
                .findFirst()
                .isPresent();
    }
}
