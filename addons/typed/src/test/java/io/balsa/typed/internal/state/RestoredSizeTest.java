package io.balsa.typed.internal.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.typed.Table;
import io.balsa.typed.internal.binary.BinaryCodec;
import io.balsa.typed.internal.binary.BinaryPartReader;
import io.balsa.typed.internal.binary.Purpose;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The bounds are the JVM's sizes with compressed references, with some room. */
class RestoredSizeTest {
    private static final int ROWS = 1000;

    record Row(List<Long> orders, List<Long> refunds) {}

    record Rows(Table<Long, Row> all) {}

    record Copying(List<Long> orders) {
        Copying {
            orders = List.copyOf(orders);
        }
    }

    record Empty(List<Long> list, SequencedSet<Long> set, SequencedMap<Long, Long> map, String text, Copying copy) {}

    record Empties(List<Empty> all) {}

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTableSharesItsEmptyListsAndHasNoSpareRoomInShortOnes(boolean inPieces) throws IOException {
        assertThat(bytesPerRow(rowsWith(0), inPieces)).isLessThanOrEqualTo(48);
        assertThat(bytesPerRow(rowsWith(2), inPieces)).isLessThanOrEqualTo(96);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLongListThatRowsShareCountsForEachOfThem(boolean inPieces) throws IOException {
        assertThat(bytesPerRow(rowsWith(500), inPieces)).isGreaterThanOrEqualTo(1000);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void emptyCollectionsHaveNoArrays(boolean inPieces) throws IOException {
        List<Empty> all = new ArrayList<>();
        for (int i = 0; i < ROWS; i++) {
            all.add(new Empty(
                    new ArrayList<>(), new LinkedHashSet<>(), new LinkedHashMap<>(), "", new Copying(List.of())));
        }

        assertThat(bytesPerRow(new Empties(all), inPieces)).isBetween(200L, 280L);
    }

    private static Rows rowsWith(int elements) {
        List<Long> list = List.copyOf(Collections.nCopies(elements, 1L));
        Rows rows = new Rows(new Table<>());
        for (long id = 0; id < ROWS; id++) {
            rows.all.put(id, new Row(list, list));
        }
        return rows;
    }

    @SuppressWarnings("unchecked")
    private static <S> long bytesPerRow(S state, boolean inPieces) throws IOException {
        BinaryCodec<S> codec = new BinaryCodec<>((Class<S>) state.getClass(), Purpose.STATE);
        ReadBack readBack = new ReadBack(Part.of(state.getClass()), inPieces ? 4096 : Long.MAX_VALUE, false);
        readBack.expect(state);
        ByteArrayInputStream written = new ByteArrayInputStream(codec.encode(state));
        assertThat(readBack.isLarge()).isEqualTo(inPieces);
        if (inPieces) {
            readBack.compareInPieces(new BinaryPartReader(state.getClass(), written));
        } else {
            readBack.compare(codec.read(written));
        }
        return readBack.size.bytes() / ROWS;
    }
}
