package io.balsa.cli.doctor;

import io.balsa.config.BalsaConfig;
import io.balsa.transport.aeron.AeronConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Room for the buffers of a node's links. */
final class SharedMemory {
    private static final String WHAT = "shared memory";
    private static final Path USUAL = Path.of("/dev/shm");

    private final Path directory;
    private final boolean isChosen;
    private final long neededBytes;

    SharedMemory(BalsaConfig config, boolean isRunning) {
        AeronConfig aeron = config.section(AeronConfig.class);
        int members = config.cluster().initialMembers().all().size();
        String chosen = aeron.driver().directory();
        isChosen = !chosen.isBlank();
        directory = isChosen ? Path.of(chosen) : USUAL;
        // A node that runs has taken its room already.
        neededBytes = isRunning ? 0 : aeron.spaceOfNode(members, config.limits().maxClients());
    }

    Finding look() {
        if (!isChosen && !Files.isDirectory(directory)) {
            return Finding.ok(WHAT, "there is no " + directory + "; the directory for temporary files takes its place");
        }
        try {
            return judge(Sizes.storeOf(directory).getUsableSpace());
        } catch (IOException e) {
            return Finding.fail(
                    WHAT,
                    directory + " cannot be read: " + e.getMessage(),
                    "set balsa.transport.driver.directory to a readable directory");
        }
    }

    Finding judge(long freeBytes) {
        String taken = neededBytes == 0
                ? ", besides what this node uses"
                : ", the links usually take " + Sizes.mib(neededBytes);
        String found = directory + " has " + Sizes.mib(freeBytes) + " free" + taken;
        if (freeBytes >= neededBytes) {
            return Finding.ok(WHAT, found);
        }
        String remedy = isChosen
                ? "make room there, or set balsa.transport.driver.directory to a place with room"
                : "give the container more (docker run --shm-size=256m); until then a slower place is used";
        return isChosen ? Finding.fail(WHAT, found, remedy) : Finding.warn(WHAT, found, remedy);
    }
}
