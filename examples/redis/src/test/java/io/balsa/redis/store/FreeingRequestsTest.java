package io.balsa.redis.store;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class FreeingRequestsTest {
    private final FreeingRequests freeing = new FreeingRequests();

    private boolean includes(RequestEncoder request) {
        return freeing.includes(request.buffer(), 0, request.length());
    }

    private static RequestEncoder transaction(byte... operations) {
        RequestEncoder request =
                new RequestEncoder().begin(Operation.EXECUTE_WHOLE).putLong(1).putVarint(100);
        request.putVarint(1).putLong(7).putBlob(new byte[] {'k'}).putVarint(operations.length);
        for (byte operation : operations) {
            request.putBlob(new byte[] {operation, 0});
        }
        return request;
    }

    @Test
    void nothingThatMayGrowTheStoreIsIncluded() {
        for (int code = 1; code <= Byte.MAX_VALUE; code++) {
            if (Operation.mayGrow((byte) code)) {
                assertThat(includes(new RequestEncoder().begin((byte) code)))
                        .as("%x", code)
                        .isFalse();
            }
        }
        assertThat(includes(new RequestEncoder().begin(Operation.DELETE))).isTrue();
    }

    @Test
    void aTransactionIsIncludedIfAllItsRequestsAre() {
        assertThat(includes(transaction(Operation.GET, Operation.DELETE))).isTrue();
        assertThat(includes(transaction(Operation.DELETE, Operation.SET))).isFalse();
    }

    @Test
    void aTruncatedRequestIsNot() {
        RequestEncoder request = transaction(Operation.DELETE);
        for (int length = 0; length < request.length(); length++) {
            assertThat(freeing.includes(request.buffer(), 0, length)).isFalse();
        }
    }
}
