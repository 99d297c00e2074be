package io.balsa.examples.sharded;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.RaftClient;
import io.balsa.RaftHost;
import io.balsa.RaftHostClient;
import io.balsa.api.Outcome;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;

/**
 * Routes each key to one of a fixed number of groups. Calls on one key are linearizable; there is no order or transaction across groups. A
 * future fails with an {@code OutcomeException} if its call was not applied, or if that is unknown. Thread safe.
 */
final class ShardedStore {
    /** Part of the data format, like the hash function: with another number, keys would be looked for in the wrong groups. */
    static final int SHARDS = 64;

    private final List<RaftClient> shards;

    private ShardedStore(List<RaftClient> shards) {
        this.shards = shards;
    }

    /** Creates the groups unless they exist, so every host can call this at every start. */
    static void create(RaftHost host) {
        forEachShard(name -> host.createGroup(name, "store"));
    }

    /** The store works until the client is closed. */
    static ShardedStore open(RaftHostClient client) {
        return new ShardedStore(forEachShard(client::group));
    }

    private static <T> List<T> forEachShard(Function<String, CompletableFuture<T>> call) {
        List<CompletableFuture<T>> calls = IntStream.range(0, SHARDS)
                .mapToObj(shard -> call.apply("store-" + shard))
                .toList();
        return calls.stream().map(CompletableFuture::join).toList();
    }

    /** The result is whether the key had a value before. */
    CompletableFuture<Boolean> put(String key, String value) {
        return shardOf(key)
                .submit(StoreShard.command(StoreShard.PUT, key, value))
                .thenApply(ShardedStore::wasPresent);
    }

    /** The result is whether the key had a value. */
    CompletableFuture<Boolean> delete(String key) {
        return shardOf(key)
                .submit(StoreShard.command(StoreShard.DELETE, key, ""))
                .thenApply(ShardedStore::wasPresent);
    }

    CompletableFuture<Optional<String>> get(String key) {
        return shardOf(key).query(key.getBytes(UTF_8)).thenApply(outcome -> {
            byte[] result = outcome.asBytes();
            return wasPresent(outcome)
                    ? Optional.of(new String(result, 1, result.length - 1, UTF_8))
                    : Optional.empty();
        });
    }

    /** A checksum is the same in all processes, and spreads similar keys better than {@link String#hashCode}. */
    RaftClient shardOf(String key) {
        CRC32C hash = new CRC32C();
        hash.update(key.getBytes(UTF_8));
        return shards.get((int) (hash.getValue() % SHARDS));
    }

    private static boolean wasPresent(Outcome outcome) {
        return outcome.asBytes()[0] == StoreShard.PRESENT;
    }
}
