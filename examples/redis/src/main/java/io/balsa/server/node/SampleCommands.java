package io.balsa.server.node;

import io.balsa.cli.client.RedisClient;
import java.io.IOException;
import java.util.SplittableRandom;

/** Common Redis commands on a bounded set of keys: the load of the warm-up and of the launcher's training. Not thread safe. */
public final class SampleCommands {
    private static final int[] PIPELINES = {1, 1, 1, 1, 2, 4, 16, 128};
    private static final String[] VALUES = {"abc", "v".repeat(32), "v".repeat(300)};
    private static final int KEYS = 4096;
    private static final int KINDS = 16;

    private final SplittableRandom random = new SplittableRandom(1);

    /** Sends one command or several of one kind, and waits for their replies. */
    public void sendPipeline(RedisClient client) throws IOException {
        int length = PIPELINES[random.nextInt(PIPELINES.length)];
        int kind = random.nextInt(KINDS);
        for (int i = 0; i < length; i++) {
            send(client, kind);
        }
        client.flush();
        for (int i = 0; i < length; i++) {
            client.receive();
        }
    }

    private void send(RedisClient client, int kind) throws IOException {
        String key = "key:" + random.nextInt(KEYS);
        String value = VALUES[random.nextInt(VALUES.length)];
        switch (kind) {
            case 0 -> client.send("DEL", key);
            case 1 -> client.send("INCR", "counter:" + key);
            case 2 -> client.send("SET", key, value, "PX", "100");
            case 3 -> client.send("PING");
            case 4, 5, 6, 7 -> client.send("GET", key);
            default -> client.send("SET", key, value);
        }
    }
}
