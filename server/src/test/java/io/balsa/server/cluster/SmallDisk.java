package io.balsa.server.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A disk in memory, which only processes see that are started on it. It is gone when they have ended and this was closed. */
public final class SmallDisk implements AutoCloseable {
    private final Process holder;

    private SmallDisk(Process holder) {
        this.holder = holder;
    }

    /** @throws IOException when this user may mount nothing */
    public static SmallDisk mount(Path folder, int mib) throws IOException {
        String script = "mount -t tmpfs -o size=" + mib + "m tmpfs \"$0\" && echo mounted && exec cat";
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
    Path inside(Path path) {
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
