package io.balsa.redis.store;

import static io.balsa.redis.store.StoreDriver.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.balsa.api.StateSnapshot;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;

/** A command costs what it changes, not what the value holds, and leaves the state that the plain way to it leaves. */
class CostsTest {
    private static final int LONG = 1 << 16;
    private static final int MANY = 100_000;
    private static final byte NONE = 0;

    private final StoreDriver store = knowing(Operation.VERSION);

    private static StoreDriver knowing(int version) {
        StoreDriver driver = new StoreDriver(1 << 20);
        driver.introduce(1, version, 1);
        return driver;
    }

    private Entry entry(String key) {
        return Objects.requireNonNull(store.store.table().find(new UnsafeBuffer(bytes(key)), 0, key.length()));
    }

    /** A restore computes hashes and sizes from the values alone. */
    private static StoreDriver restored(StoreDriver source) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (StateSnapshot snapshot = source.store.snapshot()) {
            snapshot.writeTo(out);
        }
        StoreDriver copy = new StoreDriver(1 << 20);
        copy.store.restore(new ByteArrayInputStream(out.toByteArray())).run();
        return copy;
    }

    private static long allocatedBy(Runnable work) {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        work.run();
        long before = threads.getCurrentThreadAllocatedBytes();
        work.run();
        return threads.getCurrentThreadAllocatedBytes() - before;
    }

    /** The first byte is wrong while the commands run: a hash that read it would be wrong afterwards. */
    @Test
    void aChangeOfALongStringReadsOnlyWhatItChanges() throws IOException {
        store.set("k", "v".repeat(LONG));
        List<Runnable> changes = List.of(
                () -> store.append("k", "more", 2 * LONG),
                () -> store.apply(Operation.SET_BIT, 4000L, (byte) 1, 2 * LONG, "k"),
                () -> store.apply(Operation.OVERWRITE, 1001L, 2 * LONG, "k", "other bytes"),
                () -> store.expire("k", 0, Operation.AFTER, 1_000_000),
                () -> List.of(store.rename("k", "l", 0), store.rename("l", "k", 0))
                        .forEach(answer -> assertThat(answer).isEqualTo("OK")));
        for (Runnable change : changes) {
            long before = store.store.stateHash();
            entry("k").value[0]++;
            change.run();
            entry("k").value[0]--;
            assertThat(store.store.stateHash())
                    .isNotEqualTo(before)
                    .isEqualTo(restored(store).store.stateHash());
        }
    }

    @Test
    void theHashOfStringsFollowsFromTheirBytesWhateverLedToThem() throws IOException {
        Random random = new Random(1);
        for (int i = 0; i < 3000; i++) {
            String key = "k" + random.nextInt(3);
            String part = (i % 5 == 0 ? "\0" : "" + (char) ('a' + i % 26)).repeat(1 + random.nextInt(40));
            switch (random.nextInt(12)) {
                case 0 -> store.set(key, part.repeat(random.nextInt(20)));
                case 1 -> store.rename(key, "k" + random.nextInt(3), 0);
                case 2, 3, 4 -> store.append(key, part, LONG);
                case 5, 6, 7 -> store.apply(Operation.OVERWRITE, random.nextLong(600), LONG, key, part);
                default -> store.apply(Operation.SET_BIT, random.nextLong(5000), (byte) (i % 2), LONG, key);
            }
            if (i % 10 == 0) {
                assertThat(store.store.stateHash())
                        .isEqualTo(restored(store).store.stateHash());
            }
        }
    }

    @Test
    void theHashOfALongStringDependsOnEveryBitItsPlaceAndTheLength() {
        List<Long> hashes = new ArrayList<>();
        for (int bit = 0; bit < 8 * 300; bit++) {
            Entry entry = new Entry(new byte[0], 0, 0, 0);
            entry.putBit(300, 1, false);
            entry.putBit(bit / 8, 1 << bit % 8, true);
            hashes.add(entry.computeShare(true));
            entry.putBit(301, 1, false);
            hashes.add(entry.computeShare(true));
        }
        assertThat(hashes).doesNotHaveDuplicates();
    }

    /** Operators compare the hashes of members, and those of an earlier release know only their own way. */
    @Test
    void longStringsAreHashedAsInEarlierReleasesUntilAllMembersKnowTheNewWay() throws IOException {
        StoreDriver mixed = new StoreDriver(1 << 20);
        mixed.introduce(1, Operation.VERSION, 1, 2);
        mixed.introduce(2, Operation.WORD_HASH_VERSION - 1, 1, 2);
        mixed.set("k", "v".repeat(999));
        mixed.append("k", "v", LONG);
        long ofValue = Hash64.pair(Hash64.of(bytes("k"), 1), Hash64.of(bytes("v".repeat(1000)), 1000));
        long earlier = Hash64.pair(Hash64.pair(Hash64.pair(ofValue + ValueType.STRING.code(), 0), mixed.index), 1);
        assertThat(mixed.store.stateHash()).isEqualTo(earlier);
        StoreDriver fromSnapshot = restored(mixed);
        assertThat(fromSnapshot.store.stateHash()).isEqualTo(earlier);

        mixed.introduce(2, Operation.VERSION, 1, 2);
        fromSnapshot.introduce(2, Operation.VERSION, 1, 2);

        assertThat(mixed.store.stateHash())
                .isNotEqualTo(earlier)
                .isEqualTo(fromSnapshot.store.stateHash())
                .isEqualTo(restored(mixed).store.stateHash());
    }

    private static ListValue listOf(List<String> elements) {
        ListValue list = new ListValue();
        elements.forEach(element -> list.add(list.size(), bytes(element)));
        return list;
    }

    @Test
    void removingAtEitherEndOfALongListLeavesTheRestAlone() {
        ListValue list = new ListValue();
        for (int i = 0; i < MANY; i++) {
            list.add(i, bytes("x"));
        }
        assertThat(allocatedBy(() -> list.remove(bytes("x"), 20))).isLessThan(2000);
        assertThat(allocatedBy(() -> list.remove(bytes("x"), -1))).isLessThan(2000);
        assertThat(list.size()).isEqualTo(MANY - 42);
    }

    @Test
    void listsAfterRemovalsEqualListsThatWereBuiltSo() {
        Random random = new Random(2);
        for (int round = 0; round < 200; round++) {
            List<String> model = new ArrayList<>();
            random.ints(random.nextInt(1500), 0, 1 + round % 7).forEach(number -> model.add("e".repeat(number)));
            ListValue list = listOf(model);
            if (round % 2 == 0) {
                int count = random.nextInt(-200, 200) * (round % 8 == 0 ? 0 : 1);
                List<String> inOrder = count < 0 ? model.reversed() : model;
                int removed = 0;
                while ((count == 0 || removed < Math.abs(count)) && inOrder.remove("e")) {
                    removed++;
                }
                assertThat(list.remove(bytes("e"), count)).isEqualTo(removed);
            } else {
                int to = random.nextInt(model.size() + 1);
                int from = random.nextInt(to + 1);
                model.subList(to, model.size()).clear();
                model.subList(0, from).clear();
                list.retain(from, to);
            }
            model.add("last");
            list.add(list.size(), bytes("last"));
            ListValue expected = listOf(model);
            assertThat(list.contentHash).isEqualTo(expected.contentHash);
            assertThat(list.heapBytes).isEqualTo(expected.heapBytes);
            for (int i = 0; i < model.size(); i++) {
                assertThat(list.get(i)).isEqualTo(expected.get(i));
            }
        }
    }

    /** The order by name decides what scans and draws return, so it must be what removing one by one leaves. */
    @Test
    void aRangeOfASortedSetGoesAsItsMembersWouldOneByOne() {
        Random random = new Random(3);
        Name name = new Name();
        for (int round = 0; round < 100; round++) {
            SortedSetValue common = new SortedSetValue();
            for (int i = 1 + random.nextInt(round % 2 == 0 ? 100 : 2000); i > 0; i--) {
                common.put(name.wrap(bytes("m" + i)), random.nextInt(-20, 20) * (i % 2 == 0 ? 1.0 : -1.0));
            }
            int from = random.nextInt(common.size());
            int length = 1 + random.nextInt(common.size() - from) / (round % 3 == 0 ? 20 : 1);
            SortedSetValue atOnce = common.copy();
            SortedSetValue oneByOne = common.copy();

            atOnce.remove(new Span(from, from + length), name);
            for (int i = 0; i < length; i++) {
                oneByOne.remove(from, name);
            }

            assertThat(atOnce.contentHash).isEqualTo(oneByOne.contentHash);
            assertThat(atOnce.heapBytes).isEqualTo(oneByOne.heapBytes);
            assertThat(atOnce.named().size()).isEqualTo(oneByOne.size());
            for (int i = 0; i < oneByOne.size(); i++) {
                SortedSetValue.Scored member = oneByOne.named().get(i);
                assertThat(atOnce.named().get(i)).isSameAs(member);
                assertThat(atOnce.rank(member)).isEqualTo(oneByOne.rank(member));
            }
        }
    }

    @Test
    void drawingFewPlacesOfManyCostsLittle() {
        assertThat(allocatedBy(() -> new Draw(1).places(3, 100_000_000))).isLessThan(2000);
    }

    @Test
    void aDeletedCollectionIsGarbageAtOnce() {
        store.apply(Operation.LIST_PUSH, NONE, "list", 1, "e");
        store.apply(Operation.HASH_SET, NONE, "hash", 1, "f", "v");
        store.apply(Operation.SET_ADD, "set", 1, "m");
        store.apply(Operation.SORTED_ADD, NONE, "sorted", 1, 1.0, "m");
        List<WeakReference<Entry>> entries = new ArrayList<>();
        for (String key : List.of("list", "hash", "set", "sorted")) {
            entries.add(new WeakReference<>(entry(key)));
        }
        store.delete("list", "hash");

        store.store.discardState();

        Awaitility.await().until(() -> {
            System.gc();
            return entries.stream().allMatch(entry -> entry.refersTo(null));
        });
        assertThat(store.store.canRestoreBeside(1)).isFalse();
    }
}
