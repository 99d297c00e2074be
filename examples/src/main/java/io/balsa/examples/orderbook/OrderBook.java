package io.balsa.examples.orderbook;

import io.balsa.api.Command;
import io.balsa.api.ResultWriter;
import io.balsa.api.StateMachine;
import io.balsa.api.StateSnapshot;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import org.agrona.DirectBuffer;

/** The state machine: decodes commands for a {@link Book}, answers queries, and writes and restores snapshots. */
final class OrderBook implements StateMachine {
    /** The most orders per side that a query returns. */
    static final int QUERY_DEPTH = 100;

    private static final int SNAPSHOT_VERSION = 1;
    private static final Side[] SIDES = Side.values();

    private Book book = new Book();

    @Override
    public void apply(Command command, ResultWriter result) {
        Protocol.writeReport(execute(command), result);
    }

    /** Validates before it changes anything, and never throws: an exception would stop every replica. */
    private Report execute(Command command) {
        DirectBuffer in = command.buffer();
        int start = command.offset();
        if (command.length() == Protocol.CANCEL_LENGTH && in.getByte(start) == Protocol.CANCEL) {
            return book.cancel(in.getLong(start + Protocol.ORDER_ID_OFFSET, Protocol.BYTE_ORDER));
        }
        if (command.length() != Protocol.PLACE_LENGTH || in.getByte(start) != Protocol.PLACE) {
            return Report.INVALID;
        }
        int side = in.getByte(start + Protocol.SIDE_OFFSET);
        int price = in.getInt(start + Protocol.PRICE_OFFSET, Protocol.BYTE_ORDER);
        int quantity = in.getInt(start + Protocol.QUANTITY_OFFSET, Protocol.BYTE_ORDER);
        if (side < 0 || side >= SIDES.length || price <= 0 || quantity <= 0) {
            return Report.INVALID;
        }
        // The log index is unique, increasing and the same on every replica, so it serves as id and as time priority.
        return book.place(new Order(command.index(), SIDES[side], price, quantity));
    }

    @Override
    public void query(DirectBuffer query, int offset, int length, ResultWriter result) {
        for (Order order : book.best(QUERY_DEPTH)) {
            Protocol.writeOrder(order, result);
        }
    }

    @Override
    public StateSnapshot snapshot() {
        List<Order> orders = book.all(); // on the event loop: copies only references
        return stream -> { // on another thread, while the book keeps changing
            DataOutputStream out = new DataOutputStream(stream);
            out.writeInt(SNAPSHOT_VERSION);
            out.writeInt(orders.size());
            for (Order order : orders) {
                out.writeLong(order.id());
                out.writeByte(order.side().ordinal());
                out.writeInt(order.price());
                out.writeInt(order.quantity());
            }
        };
    }

    @Override
    public Runnable restore(InputStream state) throws IOException {
        DataInputStream in = new DataInputStream(state);
        int version = in.readInt();
        if (version != SNAPSHOT_VERSION) {
            throw new IOException("unsupported order book snapshot version " + version);
        }
        Book restored = new Book(); // on another thread: must not touch the live book
        for (int remaining = in.readInt(); remaining > 0; remaining--) {
            restored.add(new Order(in.readLong(), SIDES[in.readByte()], in.readInt(), in.readInt()));
        }
        return () -> book = restored; // on the event loop
    }

    /** Lets the simulator compare replicas. {@code Order.hashCode()} would not do: the hash of an enum differs between JVMs. */
    @Override
    public long stateHash() {
        long hash = 1;
        for (Order order : book.all()) {
            hash = 31 * hash + order.id();
            hash = 31 * hash + order.side().ordinal();
            hash = 31 * hash + order.price();
            hash = 31 * hash + order.quantity();
        }
        return hash;
    }
}
