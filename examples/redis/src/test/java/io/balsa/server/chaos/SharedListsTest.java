package io.balsa.server.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.StringWriter;
import java.util.List;
import org.junit.jupiter.api.Test;

class SharedListsTest {
    /** Refuses the element 1, gives no answer to 2, and acknowledges but loses 3. */
    private static final class LossyClient implements KeyClient {
        @Override
        public void append(String key, int element) throws NotApplied, OutcomeUnknown {
            if (element == 1) {
                throw new NotApplied("busy");
            } else if (element == 2) {
                throw new OutcomeUnknown("timeout");
            }
        }

        @Override
        public List<Integer> list(String key) {
            return List.of(2);
        }

        @Override
        public void set(String key, String value) {
            throw new AssertionError();
        }

        @Override
        public long increment(String key) {
            throw new AssertionError();
        }

        @Override
        public String get(String key) {
            throw new AssertionError();
        }

        @Override
        public void close() {}
    }

    @Test
    void everyOutcomeIsRecordedInJepsensFormatAndALossIsAViolation() throws Exception {
        StringWriter text = new StringWriter();
        HistoryFile file = new HistoryFile(text);
        Findings findings = new Findings();
        SharedLists lists = new SharedLists(findings, file);
        SharedLists.Caller caller = lists.newCaller();
        ListHistory list = lists.active(0);
        KeyClient client = new LossyClient();

        assertThatThrownBy(() -> caller.append(client, list)).isInstanceOf(KeyClient.NotApplied.class);
        assertThatThrownBy(() -> caller.append(client, list)).isInstanceOf(KeyClient.OutcomeUnknown.class);
        caller.append(client, list);
        file.faultStarts(Fault.POWER_CUT, 2);
        caller.read(client, list, "read: ");

        assertThat(findings.violations()).containsExactly("read: list:0 has lost the acknowledged append of 3: [2]");
        assertThat(text.toString().replaceAll(":time \\d+", ":time T")).isEqualTo("""
            {:index 0, :time T, :process 0, :type :invoke, :f :txn, :value [[:append 0 1]]}
            {:index 1, :time T, :process 0, :type :fail, :f :txn, :value [[:append 0 1]]}
            {:index 2, :time T, :process 0, :type :invoke, :f :txn, :value [[:append 0 2]]}
            {:index 3, :time T, :process 0, :type :info, :f :txn, :value [[:append 0 2]]}
            {:index 4, :time T, :process 1, :type :invoke, :f :txn, :value [[:append 0 3]]}
            {:index 5, :time T, :process 1, :type :ok, :f :txn, :value [[:append 0 3]]}
            {:index 6, :time T, :process :nemesis, :type :info, :f :start, :value nil}
            {:index 7, :time T, :process :nemesis, :type :info, :f :start, :value [:power-cut 2]}
            {:index 8, :time T, :process 1, :type :invoke, :f :txn, :value [[:r 0 nil]]}
            {:index 9, :time T, :process 1, :type :ok, :f :txn, :value [[:r 0 [2]]]}
            """);
    }
}
