package io.balsa.internal.host.journal;

import io.balsa.spi.Journal;
import io.balsa.spi.JournalContract;
import io.balsa.spi.JournalEvents;
import io.balsa.testing.MemoryDisk;
import io.balsa.testing.MemoryJournal;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;

/** A view meets the contract of every journal, while another group writes between its rounds and compaction runs. */
class GroupJournalTest extends JournalContract {
    private final MemoryDisk disk = new MemoryDisk();

    @Override
    protected Journal open() {
        SharedJournal shared =
                SharedJournal.open(new MemoryJournal(disk), new SharedJournal.Settings(4096, 8192, 1 << 20, 1024, 512));
        Journal other = shared.open(1);
        Journal view = shared.open(2);
        RecordedEvents events = new RecordedEvents();
        return (Journal) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Journal.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("close")) {
                        shared.close();
                    } else if (method.getName().equals("poll")) {
                        other.storeVote(1, 1);
                        shared.flush();
                        shared.poll(events);
                        return view.poll((JournalEvents) arguments[0]);
                    }
                    try {
                        return method.invoke(view, arguments);
                    } catch (InvocationTargetException thrown) {
                        throw thrown.getCause();
                    }
                });
    }
}
