package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.StateSnapshot;
import io.balsa.redis.Served;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** A replica that was restored from a snapshot agrees with one that was not, in all that the search for divergence compares. */
class RestoredReplicaTest {
    /** Each # becomes a random number. */
    private static final String[] FORMS = {
        "set k# #",
        "set k# 1234567890#",
        "append k# #",
        "del k# k#",
        "set k# # px 1#",
        "rename k# k#",
        "incr k#",
        "sadd s # # # #",
        "spop s",
        "srandmember s 3",
        "sscan s 0 count 5",
        "hset h # #",
        "hdel h #",
        "hrandfield h 2",
        "hgetall h",
        "zadd z # #",
        "zpopmin z",
        "zrandmember z 2",
        "rpush l # #",
        "lpop l",
        "keys *",
        "dbsize",
        "scan 0 count 5",
        "scan # type string",
        "randomkey",
        "multi\r\ndel k#\r\nscan 0 count 3\r\nrandomkey\r\nexec"
    };

    private final StoreDriver original = new StoreDriver(1 << 20);

    RestoredReplicaTest() {
        original.introduce(1, Operation.VERSION, 1);
    }

    @Test
    void theBytesInUseAreNotCompared() throws IOException {
        original.set("k", "1234567890");
        original.set("k", "123");
        assertThat(original.isExcluded).isFalse();
        byte[] room = original.begin(Operation.ROOM).putVarint(3).putLong(1000).toByteArray();

        applyToBoth(restored(), room);
    }

    @Test
    void theTranscriptsLeadToTheSameResults() throws Exception {
        for (String name :
                "bits combinations digests expiry hashes lists numbers positions sets sorted-sets transactions users"
                        .split(" ", -1)) {
            try (InputStream file = Objects.requireNonNull(getClass().getResourceAsStream("/redis/" + name + ".txt"))) {
                String text = new String(file.readAllBytes(), ISO_8859_1);
                original.apply(Operation.CLEAR);
                replay(
                        logOf(text.lines()
                                .filter(line -> !line.startsWith("  ") && !line.startsWith("#"))
                                .toList()),
                        3);
            }
        }
    }

    @Test
    void aMixedWorkloadLeadsToTheSameResults() throws Exception {
        Random random = new Random(1);
        List<String> lines = new ArrayList<>();
        while (lines.size() < 3000) {
            String line = FORMS[random.nextInt(FORMS.length)];
            while (line.contains("#")) {
                line = line.replaceFirst("#", Integer.toString(random.nextInt(200)));
            }
            lines.add(line);
        }

        replay(logOf(lines), 50);
    }

    private static List<byte[]> logOf(List<String> lines) throws Exception {
        List<byte[]> log = Collections.synchronizedList(new ArrayList<>());
        try (Served served = new Served()) {
            served.recordInto(log);
            served.say(lines.toArray(String[]::new));
        }
        assertThat(log).isNotEmpty();
        return log;
    }

    private void replay(List<byte[]> log, int commandsPerRestore) throws IOException {
        for (int from = 0; from < log.size(); from += commandsPerRestore) {
            StoreDriver restored = restored();
            log.subList(from, Math.min(log.size(), from + commandsPerRestore))
                    .forEach(command -> applyToBoth(restored, command));
        }
    }

    private void applyToBoth(StoreDriver restored, byte[] command) {
        byte[] expected = original.applied(command);
        byte[] actual = restored.applied(command);
        assertThat(restored.isExcluded).isEqualTo(original.isExcluded);
        if (!original.isExcluded) {
            assertThat(actual).as("result of operation %d", command[0]).isEqualTo(expected);
        }
        assertThat(restored.store.stateHash()).isEqualTo(original.store.stateHash());
        assertThat(restored.timerAtMs).isEqualTo(original.timerAtMs);
    }

    private StoreDriver restored() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (StateSnapshot snapshot = original.store.snapshot()) {
            snapshot.writeTo(bytes);
        }
        StoreDriver restored = new StoreDriver(1 << 20);
        restored.store.restore(new ByteArrayInputStream(bytes.toByteArray())).run();
        restored.index = original.index;
        restored.timerAtMs = original.timerAtMs;
        return restored;
    }
}
