package io.balsa.simulator.machine;

import io.balsa.simulator.frame.SentFrame;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.agrona.DirectBuffer;

/** The histories of the frames that one remote process has taken, over all its links. */
public final class HeardHistories {
    private static final long NEVER = -1;

    private final Map<SimHistory, Long> repliedAtNs = new LinkedHashMap<>();
    private final SentFrame frame = new SentFrame();

    void onTaken(SimHistory history, DirectBuffer bytes, int length, long nowNs) {
        if (frame.wrap(bytes, length).kind() == SentFrame.Kind.REPLIES) {
            repliedAtNs.put(history, nowNs);
        } else {
            repliedAtNs.putIfAbsent(history, NEVER);
        }
    }

    public Sources since(long timeNs) {
        List<SimHistory> heard = List.copyOf(repliedAtNs.keySet());
        return new Sources(
                heard,
                heard.stream()
                        .filter(history -> repliedAtNs.getOrDefault(history, NEVER) >= timeNs)
                        .toList());
    }
}
