package io.balsa.examples.ticker;

import io.balsa.RaftClient;
import io.balsa.api.MessageListener;
import io.balsa.transport.aeron.AeronClientTransport;
import java.nio.ByteOrder;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import org.agrona.DirectBuffer;

final class PriceClient {
    public static void main(String[] addresses) throws Exception {
        Semaphore mustSubscribe = new Semaphore(1); // at the start, and after each gap
        try (RaftClient client = RaftClient.builder(List.of(addresses))
                .cluster("app")
                .transport(AeronClientTransport::open)
                .messages(new MessageListener() {
                    @Override
                    public void onMessage(long index, DirectBuffer message, int offset, int length) {
                        System.out.println("new price: " + message.getLong(offset, ByteOrder.LITTLE_ENDIAN));
                    }

                    @Override
                    public void onMissed() {
                        mustSubscribe.release();
                    }
                })
                .start()) {
            while (true) {
                mustSubscribe.acquire();
                long price =
                        client.submitAndWait(new byte[0], Duration.ofMinutes(1)).asLong(); // subscribes
                System.out.println("current price: " + price);
            }
        }
    }
}
