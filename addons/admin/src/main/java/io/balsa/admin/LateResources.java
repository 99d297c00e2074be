package io.balsa.admin;

import io.balsa.config.BalsaConfig;
import io.balsa.config.SectionReader;
import io.balsa.spi.Loggers;
import java.io.IOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Addresses, names, ports and mounts that a booting machine may provide only after the node has started. */
final class LateResources {
    private static final System.Logger LOG = Loggers.getLogger("io.balsa.admin");

    private LateResources() {}

    /** Waits until a TCP port could be opened at the address of that key. After the timeout, opening it reports the error. */
    static void awaitAddress(BalsaConfig config, String key, String host) {
        // A program with a transport of its own has no such keys, and is restarted instead.
        config.reader("balsa.transport.links").ifPresent(links -> retry(links, key, host));
    }

    private static void retry(SectionReader links, String key, String host) {
        long timeoutNs = links.durationNs("resolve-timeout", 0, Long.MAX_VALUE);
        long everyNs = links.durationNs("resolve-every", 0, Long.MAX_VALUE);
        long deadlineNs = System.nanoTime() + timeoutNs;
        for (boolean isFirst = true; System.nanoTime() - deadlineNs < 0; isFirst = false) {
            try (Socket socket = new Socket()) {
                socket.bind(new InetSocketAddress(host, 0));
                return;
            } catch (IOException e) {
                if (isFirst) {
                    LOG.log(
                            System.Logger.Level.WARNING,
                            "cannot listen on " + host + " (" + key + ") yet: " + e.getMessage()
                                    + ". Retrying for up to " + TimeUnit.NANOSECONDS.toSeconds(timeoutNs)
                                    + " s (balsa.transport.links.resolve-timeout)");
                }
                LockSupport.parkNanos(Math.min(everyNs, deadlineNs - System.nanoTime()));
            }
        }
    }

    /** Whether a start that has failed so may succeed later with the same configuration. */
    static boolean isTemporary(Throwable failure, BalsaConfig config) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof OverlappingFileLockException) {
                // An offline command, or the previous process, holds the data directory.
                return true;
            }
            if (cause instanceof SocketException || cause instanceof UnknownHostException) {
                return !(cause instanceof BindException && PrivilegedPorts.isAnyDenied(config));
            }
            if (cause instanceof FileSystemException e && e.getFile() != null) {
                Path file = Path.of(e.getFile()).toAbsolutePath();
                return !isInJournal(file, config) && mayBeUnmounted(file);
            }
        }
        return false;
    }

    private static boolean isInJournal(Path file, BalsaConfig config) {
        return config.reader("balsa.journal")
                .map(journal -> journal.path("directory").toAbsolutePath())
                .filter(data -> file.startsWith(data) && Files.exists(data.resolve("identity")))
                .isPresent();
    }

    private static boolean mayBeUnmounted(Path file) {
        if (Files.exists(file)) {
            return false;
        }
        Path existing = file;
        while (existing != null && !Files.exists(existing)) {
            existing = existing.getParent();
        }
        return existing == null || Files.isDirectory(existing);
    }
}
