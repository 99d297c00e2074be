package io.balsa.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.RaftClient;
import io.balsa.RaftHostClient;
import io.balsa.transport.aeron.AeronClientTransport;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.util.List;
import java.util.concurrent.CompletionException;

/** Connects to the hosts at the given addresses, and executes the lines of its standard input until that ends. */
final class StoreClient {
    private static final String USAGE = "put KEY VALUE | get KEY | delete KEY";

    private StoreClient() {}

    public static void main(String[] addresses) {
        try (RaftHostClient client = RaftHostClient.start(settings(List.of(addresses)))) {
            ShardedStore store = ShardedStore.open(client);
            System.out.println(USAGE);
            new BufferedReader(new InputStreamReader(System.in, UTF_8))
                    .lines()
                    .forEach(line -> System.out.println(execute(store, line)));
        }
    }

    static RaftClient.Builder settings(List<String> addresses) {
        return RaftClient.builder(addresses).cluster("app").transport(AeronClientTransport::open);
    }

    static String execute(ShardedStore store, String line) {
        String[] words = line.strip().split(" +", 3);
        try {
            return switch (words[0] + "/" + words.length) {
                case "put/3" -> store.put(words[1], words[2]).join() ? "replaced" : "added";
                case "get/2" -> store.get(words[1]).join().orElse("(none)");
                case "delete/2" -> store.delete(words[1]).join() ? "deleted" : "(none)";
                default -> USAGE;
            };
        } catch (CompletionException e) {
            return "failed: " + e.getMessage();
        }
    }
}
