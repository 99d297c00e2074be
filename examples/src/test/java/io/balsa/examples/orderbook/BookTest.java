package io.balsa.examples.orderbook;

import static io.balsa.examples.orderbook.Side.BUY;
import static io.balsa.examples.orderbook.Side.SELL;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.orderbook.Report.Status;
import org.junit.jupiter.api.Test;

class BookTest {
    private final Book book = new Book();

    @Test
    void matchesTheBestPriceFirstAndThenTheEarliestOrder() {
        book.place(new Order(1, SELL, 101, 5));
        book.place(new Order(2, SELL, 100, 5));
        book.place(new Order(3, SELL, 100, 5));
        book.place(new Order(4, SELL, 100, 5));

        assertThat(book.place(new Order(5, BUY, 101, 7))).isEqualTo(new Report(Status.FILLED, 5, 7, 700));
        assertThat(book.all())
                .containsExactly(new Order(3, SELL, 100, 3), new Order(4, SELL, 100, 5), new Order(1, SELL, 101, 5));
    }

    @Test
    void theRemainderRestsAtItsLimit() {
        book.place(new Order(1, BUY, 98, 5));
        book.place(new Order(2, BUY, 99, 5));
        book.place(new Order(3, BUY, 100, 5));

        assertThat(book.place(new Order(4, SELL, 99, 12))).isEqualTo(new Report(Status.RESTING, 4, 10, 995));
        assertThat(book.all()).containsExactly(new Order(1, BUY, 98, 5), new Order(4, SELL, 99, 2));
    }

    @Test
    void onlyOpenOrdersCanBeCancelled() {
        book.place(new Order(1, BUY, 100, 5));
        book.place(new Order(2, BUY, 100, 5));
        book.place(new Order(3, SELL, 100, 6));

        assertThat(book.cancel(1).status()).isEqualTo(Status.NOT_FOUND);
        assertThat(book.cancel(2).status()).isEqualTo(Status.CANCELLED);
        assertThat(book.cancel(2).status()).isEqualTo(Status.NOT_FOUND);
        assertThat(book.all()).isEmpty();
    }

    @Test
    void theLargestTradeDoesNotOverflow() {
        int max = Integer.MAX_VALUE;
        book.place(new Order(1, SELL, max, max));

        assertThat(book.place(new Order(2, BUY, max, max)).value()).isEqualTo((long) max * max);
    }

    @Test
    void theDepthLimitAppliesToEachSide() {
        book.place(new Order(1, BUY, 98, 1));
        book.place(new Order(2, BUY, 99, 1));
        book.place(new Order(3, SELL, 102, 1));
        book.place(new Order(4, SELL, 101, 1));

        assertThat(book.best(1)).extracting(Order::id).containsExactly(2L, 4L);
    }
}
