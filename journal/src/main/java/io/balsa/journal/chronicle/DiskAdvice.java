package io.balsa.journal.chronicle;

import com.sun.management.UnixOperatingSystemMXBean;
import io.balsa.journal.errors.DiskShortage;
import io.balsa.journal.errors.SystemError;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;

/** What to do about a file that could not be made: the disk is full, or this process has as many files open as it may. */
final class DiskAdvice {
    /** The JVM and others open and close some all the time. */
    private static final int NEARLY = 2;

    private DiskAdvice() {}

    static String on(IOException failure, Path path) {
        DiskShortage shortage = DiskShortage.of(failure, path);
        if (shortage != null) {
            return shortage.advice() + " and start the node again";
        }
        return ModuleLayer.boot().findModule("jdk.management").isPresent()
                        && ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                ? on(failure, system.getOpenFileDescriptorCount(), system.getMaxFileDescriptorCount())
                : on(failure, 0, Long.MAX_VALUE);
    }

    /** @param limit {@link Long#MAX_VALUE} if it is not known */
    static String on(IOException failure, long open, long limit) {
        if (failure.getCause() instanceof OutOfMemoryError) {
            return "give the JVM more memory and start the node again";
        }
        if (SystemError.EMFILE.isCauseOf(failure) || open + NEARLY >= limit) {
            return "this process has reached its limit of open files" + (limit == Long.MAX_VALUE ? "" : ", " + limit)
                    + "; raise that limit (ulimit -n, LimitNOFILE of systemd) and start the node again";
        }
        return SystemError.ENOSPC.isCauseOf(failure)
                ? "make room on that disk and start the node again"
                : "check that disk, its free space and the directory's permissions, and start the node again";
    }
}
