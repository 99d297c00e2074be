package io.balsa.spi;

/** A daemon thread that ignores the interrupts of other threads. */
final class UninterruptibleThread extends Thread {
    private static final ScopedValue<Boolean> MAY_INTERRUPT = ScopedValue.newInstance();

    /** Whether it starts as a replication thread. Marking it later allocates, which could fail before its body runs. */
    final boolean isForReplication;

    UninterruptibleThread(String name, Runnable body, boolean isForReplication) {
        super(body, name);
        this.isForReplication = isForReplication;
        setDaemon(true);
    }

    static void allowingInterrupts(Runnable action) {
        ScopedValue.where(MAY_INTERRUPT, true).run(action);
    }

    @Override
    public void interrupt() {
        if (equals(currentThread()) || MAY_INTERRUPT.isBound()) {
            super.interrupt();
        }
    }
}
