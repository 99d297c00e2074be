package io.balsa.redis.store;

import static io.balsa.redis.store.StoreDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Several requests as one command. */
class TransactionsTest {
    private static final RequestEncoder ENCODER = new RequestEncoder();

    private final StoreDriver store = new StoreDriver(1024);

    @BeforeEach
    void allKnow() {
        store.introduce(1, Operation.VERSION, 1);
    }

    private static byte[] set(String key, String value) {
        return ENCODER.begin(Operation.SET)
                .putByte(0)
                .putBlob(bytes(key))
                .putBlob(bytes(value))
                .toByteArray();
    }

    private static byte[] get(String key) {
        return ENCODER.begin(Operation.GET).putBlob(bytes(key)).toByteArray();
    }

    private static byte[] add(String key) {
        return ENCODER.begin(Operation.ADD).putLong(1).putBlob(bytes(key)).toByteArray();
    }

    /** @param changedAt of the key "watched"; less than -1 for none */
    private String execute(long changedAt, byte[]... requests) {
        RequestEncoder request = store.begin(Operation.EXECUTE).putVarint(changedAt < -1 ? 0 : 1);
        if (changedAt >= -1) {
            request.putLong(changedAt).putBlob(bytes("watched"));
        }
        request.putVarint(requests.length);
        List.of(requests).forEach(request::putBlob);
        return store.apply();
    }

    @Test
    void allRequestsAreCarriedOutInOrderAndOneThatFailsStopsNone() {
        assertThat(execute(-2, set("a", "x"), add("a"), add("n"), get("a"), get("none"), new byte[] {0x1f}))
                .isEqualTo("{OK, not an integer, (1), x, nil, malformed}");
        assertThat(execute(-2)).isEqualTo("{}");
    }

    @Test
    void nothingIsDoneWhenAWatchedKeyHasChanged() {
        assertThat(execute(-1, set("watched", "1"))).isEqualTo("{OK}");
        assertThat(execute(-1, set("watched", "2"))).isEqualTo("nil");
        long changedAt = store.index - 1;
        assertThat(execute(changedAt, set("watched", "3"))).isEqualTo("{OK}");
        assertThat(execute(changedAt, set("watched", "4"))).isEqualTo("nil");
        assertThat(store.get("watched")).isEqualTo("3");
        store.expire("watched", 0, Operation.AFTER, 5);
        changedAt = store.index;
        store.pass(5);
        assertThat(execute(changedAt, set("watched", "5"))).isEqualTo("nil");
    }

    @Test
    void aRequestThatIsNotWholeOrMayNotBeAPartChangesNothing() {
        long hash = store.store.stateHash();
        store.begin(Operation.EXECUTE).putVarint(0).putVarint(2).putBlob(set("a", "1"));
        assertThat(store.apply()).isEqualTo("malformed");
        byte[] nested = {Operation.EXECUTE, 0, 0};
        assertThat(execute(-2, set("a", "1"), nested)).isEqualTo("malformed");
        assertThat(execute(-2, set("a", "1"), new byte[0])).isEqualTo("malformed");
        assertThat(store.store.stateHash()).isEqualTo(hash);
    }

    @Test
    void anAnswerThatDoesNotFitLeavesRoomForTheOthers() {
        store.set("k", "x".repeat(400));
        String first = "{" + "x".repeat(400) + ", " + "x".repeat(400);
        assertThat(execute(-2, get("k"), get("k"), get("k"), add("n"), add("n")))
                .isEqualTo(first + ", answer too large, (1), (2)}");
        byte[][] many = new byte[300][];
        Arrays.fill(many, add("n"));
        assertThat(execute(-2, many)).isEqualTo("answer too large");
        assertThat(store.get("n")).isEqualTo("302");
    }
}
