package io.balsa.examples.gateway;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.balsa.examples.gateway.Stock.Adjust;
import io.balsa.examples.gateway.Stock.Disconnect;
import io.balsa.examples.gateway.Stock.Page;
import io.balsa.examples.gateway.Stock.ReadPage;
import io.balsa.examples.gateway.Stock.Reply;
import io.balsa.examples.gateway.Stock.Request;
import io.balsa.examples.gateway.Stock.Row;
import io.balsa.examples.gateway.Stock.Subscribe;
import io.balsa.simulator.TestDriver;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class StockTest {
    private final TestDriver<Request, ReadPage, Reply> driver = TestDriver.of(Stock.PROTOCOL, Stock::new);

    @Test
    void everySessionGetsTheChangesUntilItIsDisconnected() {
        var gateway = driver.openSession();
        gateway.submit(new Subscribe());
        driver.submit(new Adjust(1, 5));
        driver.submit(new Disconnect(gateway.id()));
        driver.submit(new Adjust(1, -5));

        assertThat(gateway.isOpen()).isFalse();
        assertThat(gateway.messages()).containsExactly(new Row(1, 5));
        assertThat(driver.messages()).containsExactly(new Row(1, 5), new Row(1, 0));
    }

    @Test
    void aRejectionSaysWhatIsInStock() {
        driver.submit(new Adjust(1, 5));

        assertThatThrownBy(() -> driver.submit(new Adjust(1, -6)))
                .hasMessageEndingWith("only 5 of item 1 are in stock");
    }

    @Test
    void pagesCoverEveryItem() {
        driver.submit(new Adjust(Long.MIN_VALUE, 1));
        for (int i = 1; i < 2 * Stock.PAGE_ROWS; i++) {
            driver.submit(new Adjust(Long.MAX_VALUE - i + 1, 1));
        }

        var first = ((Page) driver.query(new ReadPage(Optional.empty()))).quantities();
        var second = ((Page) driver.query(new ReadPage(Optional.of(first.rows().lastKey())))).quantities();

        assertThat(first.rows()).hasSize(Stock.PAGE_ROWS).containsKey(Long.MIN_VALUE);
        assertThat(first.isLast()).isFalse();
        assertThat(second.rows()).hasSize(Stock.PAGE_ROWS).containsKey(Long.MAX_VALUE);
        assertThat(second.isLast()).isTrue();
    }
}
