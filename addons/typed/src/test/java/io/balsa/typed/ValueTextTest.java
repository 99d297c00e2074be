package io.balsa.typed;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.api.Command;
import io.balsa.simulator.CallPrinter;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

@SuppressWarnings("ArrayRecordComponent")
class ValueTextTest {
    record Upload(byte[] body, List<int[]> parts, Optional<byte[]> tag, Table<Long, byte[]> rows) {}

    record Plain(String name, List<Long> numbers, Optional<Long> limit, Map<String, Double> rates) {}

    record Secret(byte[] key) {
        @Override
        public String toString() {
            return "hidden";
        }
    }

    @Test
    void aReportShowsTheContentOfArrays() {
        var protocol = Protocol.binary(Upload.class, String.class, Long.class);
        var machine = new TypedStateMachine<Upload, String, Long, Long>(protocol, Long.class, 0L) {
            @Override
            protected Long apply(Upload upload, Command entry) {
                return state;
            }

            @Override
            protected Long query(String query) {
                return state;
            }
        };
        byte[] bytes = {1, -1};
        Upload upload =
                new Upload(bytes, List.of(new int[] {2, 3}), Optional.of(bytes), new Table<>(Map.of(4L, bytes)));

        assertThat(new CallPrinter(List.of(machine)).call(true, protocol.encodeCommand(upload), null))
                .startsWith("Upload[body=0x01ff, parts=[[2, 3]], tag=Optional[0x01ff], rows={4=0x01ff}]");
    }

    @Test
    void otherValuesKeepTheirText() {
        var values = List.of(
                new Plain("a", Arrays.asList(1L, null), Optional.empty(), Map.of("b", 0.5)), new Secret(new byte[1]));

        assertThat(ValueText.of(values)).isEqualTo(values.toString());
    }
}
