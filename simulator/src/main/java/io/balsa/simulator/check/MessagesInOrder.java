package io.balsa.simulator.check;

import io.balsa.simulator.Hearer;

/** 27: messages to a session are heard in their order, each at most once, and whoever missed some is told before the next one. */
final class MessagesInOrder extends Checker {
    MessagesInOrder(ClusterView cluster) {
        super(cluster);
    }

    @Override
    void onMessage(Hearer hearer, long session, long number) {
        boolean isSame = session == hearer.session();
        long before = isSame ? hearer.number() : 0;
        boolean isNext = number == before + 1 && (isSame || hearer.session() == 0);
        // A recovered cluster numbers from the last message that it has kept. A restarted client is not told of that.
        boolean mayGoBack =
                cluster.surviving.isRecovered() && (hearer.hasMissed() || (hearer.isResuming() && number <= before));
        count.judgeUnless(mayGoBack && number <= before);
        if (!isNext && !mayGoBack && !(hearer.hasMissed() && number > before)) {
            throw cluster.violation(
                    name(),
                    hearer + " hears message " + number + " to session " + session + " after message " + hearer.number()
                            + " to session " + hearer.session()
                            + (hearer.hasMissed() ? "" : ", and no word of a gap"));
        }
    }
}
