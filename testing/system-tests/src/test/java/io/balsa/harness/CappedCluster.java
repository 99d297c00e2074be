package io.balsa.harness;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import java.io.IOException;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;

/** Members of {@link CostlyService} as processes with a capped heap. They and their clients end with the test. */
public final class CappedCluster {
    /** Ends a JVM at its first {@link OutOfMemoryError}, as the launcher does. Without it, a test could miss one that was caught. */
    public static final String EXIT_ON_FULL_HEAP = "-XX:+ExitOnOutOfMemoryError";

    private final ProgramCluster programs;
    private final int size;
    private final String kind;
    private final List<String> flags;
    private int questions;

    private CappedCluster(String kind, boolean isSecure, int size, String settings, String... flags)
            throws IOException {
        this.programs = new ProgramCluster("capped", size, settings, isSecure);
        this.size = size;
        this.kind = kind;
        this.flags = List.of(flags);
        ids().forEach(this::start);
        ids().forEach(this::awaitLeader);
    }

    /** Returns when each member knows a leader. @param settings HOCON for every member @param flags of each JVM, such as {@code -Xmx128m} */
    public static CappedCluster ofNodes(int size, String settings, String... flags) throws IOException {
        return new CappedCluster("node", false, size, settings, flags);
    }

    /** The same for hosts with one group. */
    public static CappedCluster ofHosts(int size, String settings, String... flags) throws IOException {
        return new CappedCluster("host", false, size, settings, flags);
    }

    /** The same for nodes that require TLS. */
    public static CappedCluster ofSecureNodes(int size, String settings, String... flags) throws IOException {
        return new CappedCluster("node", true, size, settings, flags);
    }

    public List<Integer> ids() {
        return IntStream.rangeClosed(1, size).boxed().toList();
    }

    public Program member(int id) {
        return programs.node(id);
    }

    /** Starts a member that was killed, or restarts it. */
    public void start(int id) {
        programs.start(id, flags, CostlyService.class, kind);
    }

    public RaftClient.Builder builder() {
        return programs.client().submitTimeout(Duration.ofSeconds(30));
    }

    public RaftClient client() {
        return client(builder());
    }

    public RaftClient client(RaftClient.Builder builder) {
        return kind.equals("host")
                ? CleanUp.later(RaftHostClient.start(builder))
                        .group(CostlyService.GROUP)
                        .join()
                : CleanUp.later(builder.start());
    }

    /** The leader that this member knows. */
    public int awaitLeader(int id) {
        member(id).await("a leader", () -> number(id, "leader") > 0);
        return (int) number(id, "leader");
    }

    public long term(int id) {
        return number(id, "term");
    }

    public void awaitApplied(int id, long index) {
        member(id).await("index " + index, () -> number(id, "applied") >= index);
    }

    /** @return its index */
    public long snapshot(int id) {
        return number(id, "snapshot");
    }

    /** Submits a command that often at once, in the member's process. @return how many were applied */
    public long submitOn(int id, int count, byte[] command) {
        return number(id, "submit " + count + " " + HexFormat.of().formatHex(command));
    }

    /** As {@link #submitOn}. */
    public long queryOn(int id, int count, byte[] query) {
        return number(id, "query " + count + " " + HexFormat.of().formatHex(query));
    }

    /** The members whose process has ended, or whose node has stopped. */
    public List<Integer> ended() {
        return ids().stream().filter(id -> !ask(id, "stopped").equals("false")).toList();
    }

    public void assertAllRun() {
        assertThat(ended())
                .as(() -> "ended members:\n"
                        + ids().stream().map(id -> member(id).logTail()).toList())
                .isEmpty();
    }

    private long number(int id, String question) {
        String answer = ask(id, question);
        assertThat(answer)
                .as(() -> "member " + id + " has ended:\n" + member(id).logTail())
                .isNotEmpty();
        return Long.parseLong(answer);
    }

    /** @return empty if the process ends first */
    public String ask(int id, String question) {
        Program member = member(id);
        Pattern answer = Pattern.compile("answer " + ++questions + " (.*);");
        if (member.isRunning()) {
            member.writeLine(questions + " " + question);
        }
        member.await(
                question,
                () -> !member.isRunning() || answer.matcher(member.output()).find());
        Matcher found = answer.matcher(member.output());
        return found.find() ? found.group(1) : "";
    }
}
