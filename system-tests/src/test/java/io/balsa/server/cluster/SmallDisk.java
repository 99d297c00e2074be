package io.balsa.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Assumptions;

/** A disk in memory or in an image, which only processes see that are started on it. It is gone when they have ended and this was closed. */
public final class SmallDisk implements AutoCloseable {
    private final Process holder;

    private SmallDisk(Process holder) {
        this.holder = holder;
    }

    /** @throws IOException when this user may mount nothing */
    public static SmallDisk mount(Path folder, int mib) throws IOException {
        return mount(folder, "mount -t tmpfs -o size=" + mib + "m tmpfs \"$0\"");
    }

    /** Mounts a loop image that a {@code mkfs} command makes beside the folder. */
    static SmallDisk mountImageOrSkip(Path folder, int mib, String format) {
        try {
            return mount(
                    folder,
                    "truncate -s " + mib + "M \"$0.img\" && " + format
                            + " \"$0.img\" && mount -o loop \"$0.img\" \"$0\"");
        } catch (IOException e) {
            return Assumptions.abort("this user cannot mount a loop image, or cannot run " + format);
        }
    }

    private static SmallDisk mount(Path folder, String command) throws IOException {
        String script = command + " && echo mounted && exec cat";
        Process holder = new ProcessBuilder("unshare", "-m", "sh", "-c", script, folder.toString())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (!"mounted".equals(holder.inputReader(UTF_8).readLine())) {
            holder.destroyForcibly();
            throw new IOException("no disk can be mounted on " + folder);
        }
        return new SmallDisk(holder);
    }

    public static boolean canMount() {
        try (SmallDisk any = mount(Path.of("/mnt"), 1)) {
            return true;
        } catch (IOException e) {
            return false;
        }
    }

    /** A path as the processes on the disk see it, for this process. */
    public Path inside(Path path) {
        return Path.of("/proc/" + holder.pid() + "/root" + path);
    }

    /** The same command, for a process that sees the disk. */
    List<String> on(List<String> command) {
        List<String> all = new ArrayList<>(List.of("nsenter", "-m", "-t", Long.toString(holder.pid())));
        all.addAll(command);
        return all;
    }

    /** A command of {@code balsa}, for a process that sees the disk. */
    public List<String> balsa(List<String> arguments) {
        return on(JavaCommand.of("io.balsa.server.Main", TestNodes.FLAGS, arguments));
    }

    @Override
    public void close() {
        holder.destroyForcibly();
    }
}
