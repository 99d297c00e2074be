package io.balsa.tidy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The resolver behind {@link ManualTest}, on a source of its own. */
class DeclarationsTest {
    private static final String SOURCE = """
        package io.balsa.shop.orders;

        import java.time.Duration;
        import org.absent.Delay;

        /** Replaces the {@code Ledger}; see Book.settle. */
        @Name("io.balsa.Trade")
        class Book extends Base<Long> implements AutoCloseable {
            static final Logger LOG = System.getLogger("io.balsa.trades");
            int depth;

            void match(int limit) {
                int local = Delay.constant(Duration.ZERO).length("Quoted", "io.balsa.quoted");
            }

            record Order(long price) {}

            enum Side { BUY }
        }

        class Base<T> {
            void inherited() {}
        }
        """;

    private static Declarations declarations = new Declarations(List.of());

    @BeforeAll
    static void parse(@TempDir Path folder) throws IOException {
        declarations =
                new Declarations(SourceFile.parse(List.of(Files.writeString(folder.resolve("Book.java"), SOURCE))));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Book", "orders.Book", "shop.orders.Book", "io.balsa.shop.orders.Book", "Book.match",
                        "orders.Book.depth", "Book.inherited",
                "Book.close", "Order", "Book.Order.price", "Side.BUY", "Book.Side.values", "Duration.ofDays",
                        "java.time.Duration",
                "System.Logger.Level.INFO", "java.util.BitSet", "Delay.constant", "org.absent.Delay", "io.balsa.Trade"
            })
    void aDeclaredOrImportedNameResolves(String name) {
        assertThat(declarations.hasTypeOrMember(name)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "shop.Book",
                "io.balsa.Book",
                "io.balsa.orders.Book",
                "ders.Book",
                "java.util.Duration",
                "orders.Delay"
            })
    void aTypeUnderAnotherPackageDoesNot(String name) {
        assertThat(declarations.hasTypeOrMember(name)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Ledger",
                "Quoted",
                "BitSet",
                "Book.settle",
                "Book.limit",
                "Book.local",
                "Book.price",
                "Book.mat",
                "Base.match",
                "Base.Order",
                "Book.match.depth",
                "Duration.constant",
                "Delay.exponential",
                "io.balsa.tidy.Page"
            })
    void aWordThatIsNotDeclaredThereDoesNot(String name) {
        assertThat(declarations.hasTypeOrMember(name)).isFalse();
    }

    @ParameterizedTest
    @CsvSource({
        "io.balsa.shop.orders, true",
        "io.balsa.shop, true",
        "shop.orders, true",
        "orders, true",
        "io.balsa.trades, true",
        "io.balsa.orders, false",
        "io.balsa.quoted, false",
        "ders, false"
    })
    void aPackageMustHaveSourcesOrNameALogger(String name, boolean exists) {
        assertThat(declarations.hasPackage(name)).isEqualTo(exists);
    }
}
