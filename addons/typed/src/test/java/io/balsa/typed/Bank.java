package io.balsa.typed;

import io.balsa.api.Command;
import io.balsa.typed.annotation.Alias;
import io.balsa.typed.annotation.Default;
import io.balsa.typed.annotation.Removed;
import java.math.BigDecimal;
import java.util.List;

/** One balance, with the commands of several releases. Every change is also sent to its session as a message. */
final class Bank<C extends Bank.Change> extends TypedStateMachine<C, String, Long, Long> {
    interface Change {
        long delta();
    }

    sealed interface First extends Change {
        record Deposit(int amount) implements First {
            @Override
            public long delta() {
                return amount;
            }
        }

        record Pay(BigDecimal amount) implements First {
            @Override
            public long delta() {
                return BigDecimal.ONE.add(amount).longValue() - 1;
            }
        }

        record All(List<First> parts) implements First {
            @Override
            public long delta() {
                return 1;
            }
        }
    }

    /** A safe successor of {@link First}. */
    @Removed({"Pay", "All"})
    sealed interface Second extends Change {
        @Alias("Deposit")
        record Credit(
                @Default("1") int times, @Alias("amount") long cents) implements Second {
            @Override
            public long delta() {
                return times * cents;
            }
        }

        record Bonus() implements Second {
            @Override
            public long delta() {
                return 7;
            }
        }
    }

    @Removed({"Pay", "All"})
    sealed interface RenamedRecord extends Change {
        record Credit(int amount) implements RenamedRecord {
            @Override
            public long delta() {
                return amount;
            }
        }
    }

    @Removed({"Pay", "All"})
    sealed interface RenamedComponent extends Change {
        record Deposit(long delta) implements RenamedComponent {}
    }

    sealed interface Before extends Change {
        record Add(long delta) implements Before {}

        record Book(long delta, List<Noted> items) implements Before {}
    }

    sealed interface After extends Change {
        record Add(long delta) implements After {}

        record Book(long delta, List<Plain> items) implements After {}
    }

    record Noted(long delta, String note) implements Change {}

    @Removed("note")
    record Plain(long delta) implements Change {}

    Bank(Protocol<C, String, Long> protocol) {
        super(protocol, Long.class, 0L);
    }

    static <C> Protocol<C, String, Long> protocol(Class<C> commands, boolean isBinary) {
        return isBinary
                ? Protocol.binary(commands, String.class, Long.class)
                : Protocol.of(commands, String.class, Long.class);
    }

    /** JSON without a schema, as release 0.2.0 ran it. */
    static Protocol<First, String, Long> withoutSchema() {
        return Protocol.of(First.class, String.class, Long.class, new Codec.Factory() {
            @Override
            public <T> Codec<T> create(Class<T> type, Codec.Use use) {
                return JacksonCodecs.json().create(type, use);
            }
        });
    }

    @Override
    protected Long apply(C change, Command entry) {
        state += change.delta();
        send(entry.session(), state);
        return state;
    }

    @Override
    protected Long query(String query) {
        return state;
    }
}
