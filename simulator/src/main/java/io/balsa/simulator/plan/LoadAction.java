package io.balsa.simulator.plan;

/** What clients do beside their steady load. */
public sealed interface LoadAction extends Action {
    /**
     * One process submits so many writes between two turns of its loop.
     *
     * @param from      the node of the process; 0 for the leader, negative for a remote client
     * @param bytes     of the longest write
     * @param timeoutMs the longest timeout; it changes now and then within the burst. 0: all have the configured one
     */
    record Burst(int from, int commands, int bytes, int timeoutMs) implements LoadAction {
        @Override
        public boolean perform(Stage stage) {
            return stage.clients.test(this);
        }
    }
}
