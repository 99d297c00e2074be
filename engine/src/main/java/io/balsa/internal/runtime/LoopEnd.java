package io.balsa.internal.runtime;

import io.balsa.api.Reason;
import io.balsa.internal.eventloop.ClosingSteps;
import io.balsa.internal.request.Requester;
import io.balsa.spi.Journal;
import io.balsa.spi.Transport;

/** How a loop ends: nobody is left without an answer, and nothing is left open, whatever fails on the way. */
final class LoopEnd {
    private final LoopParts parts;
    private final Journal journal;
    private final Transport transport;

    LoopEnd(LoopParts parts, Journal journal, Transport transport) {
        this.parts = parts;
        this.journal = journal;
        this.transport = transport;
    }

    void run(boolean inGoodOrder) {
        ClosingSteps ending = new ClosingSteps();
        // What follows may take long, and whoever asks for the status would wait.
        ending.step("tell the last status of a turn", parts.statusBoard::end);
        parts.desk.end(ending, parts.clock.nowNs());
        if (inGoodOrder) {
            ending.step("tell the clients", this::tellOthers);
        }
        ending.step("close the journal", journal::close);
        ending.step("close the transport", transport::close);
        ending.step("tell the last status", parts.statusBoard::publish);
        ending.done();
    }

    private void tellOthers() {
        Requester requester = new Requester();
        while (parts.pending.size() > 0) {
            parts.answers.unknown(parts.pending.removeFirst(requester), Reason.CLOSED);
        }
        parts.queries.close();
        parts.answers.flush();
        parts.clients.sayGoodbyeToAll();
        transport.flush();
    }
}
