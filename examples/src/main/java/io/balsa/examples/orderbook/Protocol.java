package io.balsa.examples.orderbook;

import io.balsa.api.ResultWriter;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/**
 * The byte formats of the order book. Numbers are little-endian, as {@link ResultWriter#putLong} writes them.
 *
 * <pre>
 * place command    PLACE (1 byte), side (1), price (4), quantity (4)
 * cancel command   CANCEL (1), order id (8)
 * command result   status (1), order id (8), filled (8), value (8)
 * query            empty
 * query result     for each order: id (8), side (1), price (8), quantity (8)
 * </pre>
 */
final class Protocol {
    static final ByteOrder BYTE_ORDER = ByteOrder.LITTLE_ENDIAN;

    static final byte PLACE = 1;
    static final int PLACE_LENGTH = 10;
    static final int SIDE_OFFSET = 1;
    static final int PRICE_OFFSET = 2;
    static final int QUANTITY_OFFSET = 6;

    static final byte CANCEL = 2;
    static final int CANCEL_LENGTH = 9;
    static final int ORDER_ID_OFFSET = 1;

    private Protocol() {}

    static byte[] place(Side side, int price, int quantity) {
        return ByteBuffer.allocate(PLACE_LENGTH)
                .order(BYTE_ORDER)
                .put(PLACE)
                .put((byte) side.ordinal())
                .putInt(price)
                .putInt(quantity)
                .array();
    }

    static byte[] cancel(long orderId) {
        return ByteBuffer.allocate(CANCEL_LENGTH)
                .order(BYTE_ORDER)
                .put(CANCEL)
                .putLong(orderId)
                .array();
    }

    static byte[] bestOrders() {
        return new byte[0];
    }

    static void writeReport(Report report, ResultWriter result) {
        result.putByte((byte) report.status().ordinal());
        result.putLong(report.orderId()).putLong(report.filled()).putLong(report.value());
    }

    static Report readReport(byte[] result) {
        ByteBuffer in = ByteBuffer.wrap(result).order(BYTE_ORDER);
        return new Report(Report.Status.values()[in.get()], in.getLong(), in.getLong(), in.getLong());
    }

    static void writeOrder(Order order, ResultWriter result) {
        result.putLong(order.id()).putByte((byte) order.side().ordinal());
        result.putLong(order.price()).putLong(order.quantity());
    }

    static List<Order> readOrders(byte[] result) {
        ByteBuffer in = ByteBuffer.wrap(result).order(BYTE_ORDER);
        List<Order> orders = new ArrayList<>();
        while (in.hasRemaining()) {
            orders.add(new Order(in.getLong(), Side.values()[in.get()], (int) in.getLong(), (int) in.getLong()));
        }
        return orders;
    }
}
