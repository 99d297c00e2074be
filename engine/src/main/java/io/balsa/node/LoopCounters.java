package io.balsa.node;

import io.balsa.api.Reason;
import io.balsa.internal.client.CallEvents;

/**
 * The counters of a node as its loop writes them. Embedders get them as {@link Counters}, which they can only read.
 *
 * @hidden Internal, not part of the API.
 */
public final class LoopCounters extends Counters {
    @Override
    public void add(Counter counter, long amount) {
        super.add(counter, amount);
    }

    @Override
    public void set(Counter counter, long value) {
        super.set(counter, value);
    }

    @Override
    public void setDiskCauses(String shortage, String cursor) {
        super.setDiskCauses(shortage, cursor);
    }

    public void queryOffloaded() {
        setOffloadedQueries(offloadedQueries() + 1);
    }

    @Override
    public void raise(Counter counter, long value) {
        super.raise(counter, value);
    }

    @Override
    public void dropped(DropReason reason) {
        super.dropped(reason);
    }

    @Override
    public void refused(Reason reason) {
        super.refused(reason);
    }

    @Override
    public void queryFailed(Throwable thrown) {
        super.queryFailed(thrown);
    }

    @Override
    public CallEvents ofCalls() {
        return super.ofCalls();
    }
}
