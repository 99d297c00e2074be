package io.balsa.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

class JoinedListenersTest {
    private final List<String> heard = new ArrayList<>();

    @Test
    void everyListenerGetsEveryCallAlthoughAnEarlierOneThrows() {
        MessageListener all = MessageListener.all(throwing("a"), throwing("b"));

        assertThatThrownBy(() -> all.onMessage(5, 9, new UnsafeBuffer(new byte[1]), 0, 1))
                .hasMessage("a")
                .hasSuppressedException(new IllegalStateException("b"));
        assertThatThrownBy(all::onEvicted).hasMessage("a");
        assertThatThrownBy(all::onMissed).hasMessage("a");

        assertThat(heard)
                .containsExactly(
                        "a onMessage 5", "b onMessage 5", "a onEvicted", "b onEvicted", "a onMissed", "b onMissed");
    }

    private MessageListener throwing(String name) {
        return (MessageListener) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {MessageListener.class}, (_, method, arguments) -> {
                    heard.add(name + " " + method.getName() + (arguments == null ? "" : " " + arguments[0]));
                    throw new IllegalStateException(name);
                });
    }
}
