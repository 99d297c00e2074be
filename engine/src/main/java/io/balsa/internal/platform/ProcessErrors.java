package io.balsa.internal.platform;

/** Errors that say more of this process than of who threw them. */
public final class ProcessErrors {
    private ProcessErrors() {}

    /** Throws on what leaves a process that cannot be relied on: no memory, or a fault of the JVM. A stack that was too deep does not. */
    public static void rethrow(Throwable thrown) {
        if (thrown instanceof VirtualMachineError error && !(thrown instanceof StackOverflowError)) {
            throw error;
        }
    }
}
