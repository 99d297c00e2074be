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
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class StockTest {
    private final TestDriver<Request, ReadPage, Reply> driver = TestDriver.of(Stock.PROTOCOL, Stock::new);
    private final StockCopy copy = new StockCopy();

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

        while (!copy.isComplete()) {
            copy.onPage(1, (Page) driver.query(new ReadPage(copy.nextItem())));
        }

        assertThat(copy.quantities).hasSize(2 * Stock.PAGE_ROWS);
    }

    @Test
    void aChangeCountsOnlyIfItIsNewerThanThePageOfItsItem() {
        copy.onPage(10, new Page(List.of(new Row(1, 1), new Row(2, 1)), 2));
        copy.onChange(11, new Row(3, 9));
        copy.onPage(20, new Page(List.of(new Row(4, 1)), Long.MAX_VALUE));

        copy.onChange(15, new Row(1, 0));
        copy.onChange(16, new Row(2, 7));
        copy.onChange(17, new Row(5, 7));
        copy.onChange(20, new Row(4, 7));
        copy.onChange(21, new Row(6, 7));

        assertThat(copy.quantities).isEqualTo(Map.of(2L, 7L, 4L, 1L, 6L, 7L));
    }

    @Test
    void aRowThatWasRemovedDuringAGapDisappears() {
        copy.onPage(10, new Page(List.of(new Row(1, 1), new Row(2, 1)), Long.MAX_VALUE));

        copy.onGap();
        assertThat(copy.isComplete()).isFalse();
        copy.onPage(20, new Page(List.of(new Row(2, 3)), Long.MAX_VALUE));

        assertThat(copy.quantities).isEqualTo(Map.of(2L, 3L));
    }
}
