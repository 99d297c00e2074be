package io.balsa.transport.aeron;

import io.aeron.CncFileDescriptor;
import io.aeron.driver.Configuration;
import io.aeron.logbuffer.LogBufferDescriptor;
import io.balsa.spi.TransportException;
import io.balsa.transport.aeron.AeronConfig.LinkConfig;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;

/**
 * The space that a driver in this process needs, in bytes, and the choice of a directory that has it.
 *
 * @param counterBytes  for the values of Aeron's counters, of which every link has some; their names take four times as much
 * @param driverBytes   for the driver itself
 * @param neededBytes   including the links that must exist
 * @param expectedBytes including the links that usually exist
 * @param isOfClient    whether it must leave the {@link MemberReserve} of nodes free
 */
record DriverSpace(int counterBytes, long driverBytes, long neededBytes, long expectedBytes, boolean isOfClient) {
    /** Clients that a node expects, if it allows that many. */
    private static final int EXPECTED_CLIENTS = 32;

    /** Of a link's two directions, and as many once more: the counters of a link that ended are not used again at once. */
    private static final int COUNTERS_PER_LINK = 32;

    private static final int COUNTER_BYTES = 128;
    private static final int PAGE_BYTES = 4096;
    private static final int MIB = 1 << 20;
    private static final Path SHARED_MEMORY = Path.of("/dev/shm");

    /** Of a node with so many members in its cluster, itself included. */
    static DriverSpace ofNode(int members, int maxClients, LinkConfig links) {
        int counters = counterBytes(members + maxClients);
        long driver = driverBytes(counters);
        long needed = driver + (members - 1) * linkBytes(links.termLength());
        long clients = Math.min(maxClients, EXPECTED_CLIENTS) * linkBytes(links.clientTermLength());
        return new DriverSpace(counters, driver, needed, needed + clients, false);
    }

    /** Of a client, which for a moment has two links whenever it goes from one node to another. */
    static DriverSpace ofClient(LinkConfig links) {
        int counters = counterBytes(1);
        long driver = driverBytes(counters);
        long needed = driver + linkBytes(links.clientTermLength());
        return new DriverSpace(counters, driver, needed, needed + linkBytes(links.clientTermLength()), true);
    }

    private static int counterBytes(int links) {
        long wanted = (long) links * COUNTERS_PER_LINK * COUNTER_BYTES;
        return Math.clamp(
                wanted,
                Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MIN,
                Configuration.COUNTERS_VALUES_BUFFER_LENGTH_MAX);
    }

    private static long driverBytes(int counterBytes) {
        return CncFileDescriptor.META_DATA_LENGTH
                + Configuration.CONDUCTOR_BUFFER_LENGTH_DEFAULT
                + Configuration.TO_CLIENTS_BUFFER_LENGTH_DEFAULT
                + Configuration.countersMetadataBufferLength(counterBytes)
                + counterBytes
                + Configuration.ERROR_BUFFER_LENGTH_DEFAULT
                + Configuration.LOSS_REPORT_BUFFER_LENGTH_DEFAULT
                + PAGE_BYTES;
    }

    /** Of both directions. */
    static long linkBytes(int termLength) {
        return 2 * streamBytes(termLength);
    }

    static long streamBytes(int termLength) {
        return LogBufferDescriptor.computeLogLength(termLength, PAGE_BYTES);
    }

    /** Whether so many free bytes cover the reserve of the nodes in that directory. */
    static boolean leavesReserve(Path parent, long freeBytes) {
        return freeBytes >= Reservations.PLENTY_BYTES
                || freeBytes >= MemberReserve.in(parent).bytes();
    }

    private long usableBytes(Path parent) {
        long free = freeBytes(parent);
        return isOfClient && free < Reservations.PLENTY_BYTES
                ? Math.max(0, free - MemberReserve.in(parent).bytes())
                : free;
    }

    /**
     * Deletes what dead processes left, and creates the driver's directory: where the configuration says, or else in memory if it fits there,
     * or else on a disk.
     *
     * @param owner names the node or client, the same at every start
     * @throws TransportException when there is no room
     */
    DriverDirectory createDirectory(String owner, AeronConfig.DriverConfig config, ErrorLog log) {
        String configured = config.directory();
        if (!configured.isBlank()) {
            return createDirectory(List.of(Path.of(configured)), owner, config.sparse(), log);
        }
        Path onDisk = Path.of(System.getProperty("java.io.tmpdir"));
        return createDirectory(
                SHARED_MEMORY.toFile().isDirectory() ? List.of(SHARED_MEMORY, onDisk) : List.of(onDisk),
                owner,
                config.sparse(),
                log);
    }

    /** @param parents the best first */
    DriverDirectory createDirectory(List<Path> parents, String owner, boolean sparse, ErrorLog log) {
        parents.forEach(parent -> DriverDirectory.deleteStale(parent, owner));
        Path best = parents.getFirst();
        Path chosen = parents.stream()
                .filter(parent -> usableBytes(parent) >= expectedBytes())
                .findFirst()
                .orElseGet(() -> roomiest(parents));
        // Links with holes in their buffers may get by with less.
        long needed = sparse ? driverBytes() : neededBytes();
        if (usableBytes(chosen) < needed) {
            // The cause marks a failure that a later mount can end.
            throw new TransportException(
                    shortage(owner, chosen, needed),
                    new FileSystemException(chosen.resolve(owner).toString()));
        }
        if (!chosen.equals(best)) {
            log.info(
                    shortage(owner, best, expectedBytes()) + ". Until then they are in " + chosen + ", perhaps slower");
        }
        try {
            DriverDirectory created = DriverDirectory.create(chosen, owner);
            created.isOfClient = isOfClient;
            return created;
        } catch (IOException e) {
            throw new TransportException("cannot make a directory for the media driver in " + chosen + ": " + e, e);
        }
    }

    private Path roomiest(List<Path> parents) {
        return parents.stream()
                .max((a, b) -> Long.compare(usableBytes(a), usableBytes(b)))
                .orElseThrow();
    }

    /** 0 where nothing can be written. */
    static long freeBytes(Path parent) {
        Path existing = parent.toAbsolutePath();
        while (existing.getParent() != null && !existing.toFile().exists()) {
            existing = existing.getParent();
        }
        return existing.toFile().canWrite() ? existing.toFile().getUsableSpace() : 0;
    }

    private String shortage(String owner, Path parent, long bytes) {
        return "the buffers of " + owner + "'s links need " + Math.ceilDiv(bytes, MIB) + " MiB, and " + parent + " has "
                + usableBytes(parent) / MIB + (isOfClient ? " MiB free for clients: " : " MiB free: ")
                + remedy(parent.toString());
    }

    /** What to do where a directory has no room. */
    static String remedy(String directory) {
        String more = directory.startsWith(SHARED_MEMORY.toString())
                ? "give the container more (docker run --shm-size=256m)"
                : "make room there";
        return more + ", set balsa.transport.driver.directory to a place with room, or lower"
                + " balsa.transport.links.term-length and links.client-term-length";
    }
}
