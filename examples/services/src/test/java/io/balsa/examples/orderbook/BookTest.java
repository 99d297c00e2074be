package io.balsa.examples.orderbook;

import static io.balsa.examples.orderbook.Side.BUY;
import static io.balsa.examples.orderbook.Side.SELL;
import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.examples.orderbook.Reply.Depth;
import io.balsa.examples.orderbook.Reply.Placed;
import io.balsa.examples.orderbook.Reply.Quote;
import io.balsa.examples.orderbook.Reply.Traded;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BookTest {
    private final Book book = Book.empty();
    private final List<Traded> trades = new ArrayList<>();

    @Test
    void matchesTheBestPriceFirstAndThenTheEarliestOrder() {
        place(1, SELL, 101, 5);
        place(2, SELL, 100, 5);
        place(3, SELL, 100, 5);
        place(4, SELL, 100, 5);

        assertThat(place(5, BUY, 101, 7)).isEqualTo(new Placed(5, 7, 700, 0));
        assertThat(trades).containsExactly(new Traded(2, 100, 5, 0), new Traded(3, 100, 2, 3));
        assertThat(book.best(9).asks())
                .containsExactly(new Quote(3, 100, 3), new Quote(4, 100, 5), new Quote(1, 101, 5));
    }

    @Test
    void theRemainderRestsAtItsLimit() {
        place(1, BUY, 98, 5);
        place(2, BUY, 99, 5);
        place(3, BUY, 100, 5);

        assertThat(place(4, SELL, 99, 12)).isEqualTo(new Placed(4, 10, 995, 2));
        assertThat(book.best(9)).isEqualTo(new Depth(List.of(new Quote(1, 98, 5)), List.of(new Quote(4, 99, 2))));
    }

    @Test
    void onlyOpenOrdersCanBeRemoved() {
        place(1, BUY, 100, 5);
        place(2, BUY, 100, 5);
        place(3, SELL, 100, 6);

        assertThat(book.remove(1)).isNull();
        assertThat(book.remove(2)).isNotNull();
        assertThat(book.remove(2)).isNull();
        assertThat(book).isEqualTo(Book.empty());
    }

    @Test
    void onlyOpenOrdersThatAskedForItEndWithTheirSession() {
        book.place(new Order(1, BUY, 101, 1, 7, true), this::onTrade);
        book.place(new Order(2, BUY, 100, 2, 7, true), this::onTrade);
        book.place(new Order(3, BUY, 100, 1, 7, false), this::onTrade);
        book.place(new Order(4, BUY, 100, 1, 8, true), this::onTrade);
        place(5, SELL, 100, 2);

        assertThat(book.endingWith(7)).containsExactly(2L);
    }

    @Test
    void theLargestTradeDoesNotOverflow() {
        int max = Integer.MAX_VALUE;
        place(1, SELL, max, max);

        assertThat(place(2, BUY, max, max).value()).isEqualTo((long) max * max);
    }

    @Test
    void theDepthLimitAppliesToEachSide() {
        place(1, BUY, 98, 1);
        place(2, BUY, 99, 1);
        place(3, SELL, 102, 1);
        place(4, SELL, 101, 1);

        assertThat(book.best(1)).isEqualTo(new Depth(List.of(new Quote(2, 99, 1)), List.of(new Quote(4, 101, 1))));
    }

    private Placed place(long id, Side side, int price, int quantity) {
        return book.place(new Order(id, side, price, quantity, 1, false), this::onTrade);
    }

    private void onTrade(Order resting, int quantity) {
        trades.add(new Traded(resting.id(), resting.price(), quantity, resting.quantity()));
    }
}
