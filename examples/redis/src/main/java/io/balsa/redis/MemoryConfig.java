package io.balsa.redis;

/**
 * How the server shares out the heap.
 *
 * @param maxMemory        bytes that keys and values may take; 0 for a part of the heap
 * @param maxMemoryClients bytes that requests, answers and subscriptions of all clients may take; 0 for a part of the heap
 * @param maxSubscriptions bytes that the channels and patterns of one client may take
 */
public record MemoryConfig(long maxMemory, long maxMemoryClients, long maxSubscriptions) {
    /** Of a hundred parts; what is left is for garbage, for half-filled regions, and for the server itself. */
    private static final int FOR_KEYS = 60;

    private static final int FOR_CLIENTS = 25;

    /** The same with numbers for what is 0. @param heapBytes that the server has for itself */
    public MemoryConfig of(long heapBytes) {
        return new MemoryConfig(
                maxMemory == 0 ? heapBytes / 100 * FOR_KEYS : maxMemory,
                maxMemoryClients == 0 ? heapBytes / 100 * FOR_CLIENTS : maxMemoryClients,
                maxSubscriptions);
    }
}
