package io.balsa.simulator.machine;

import io.balsa.api.RaftListener;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.config.HostConfig;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.internal.host.server.HostSetup;
import io.balsa.internal.host.server.ReplicaObserver;
import io.balsa.internal.host.server.Shard;
import io.balsa.journal.Durability;
import io.balsa.journal.JournalConfig;
import io.balsa.journal.RecordJournal;
import io.balsa.spi.Recovered;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** One incarnation of a host: the production shard and journals, over a simulated disk, network and clock. */
public final class HostProcess {
    private final SimJournalThreads threads;
    private final SimBackgroundTasks tasks;
    private final SimTransport transport;
    private final RecordJournal underlying;
    private final SharedJournal journal;
    private final Shard shard;
    private final ArrayDeque<Runnable> completions = new ArrayDeque<>();

    /** The program that runs the host. */
    public interface Embedder extends ReplicaObserver {
        StateMachine stateMachine(GroupSpec group);

        RaftListener listener(int groupId);

        /** The shard may have work. */
        void wake();
    }

    /**
     * Recovers from the machine's disk.
     *
     * @throws io.balsa.spi.JournalException if the disk cannot be used
     */
    public HostProcess(
            Process.Machine machine, BalsaConfig config, JournalConfig records, Embedder embedder, Chance chance) {
        threads = new SimJournalThreads(machine.time(), machine.store(), machine.pace(), embedder::wake);
        tasks = new SimBackgroundTasks(machine.time(), machine.snapshots(), machine.pace(), embedder::wake);
        machine.snapshots().open();
        underlying = new RecordJournal(
                machine.store(), Shard.identity(config), records, threads, machine.snapshots()::ofHost, true);
        journal = SharedJournal.open(
                underlying, Shard.journalSettings(config.section(HostConfig.class)), threads::finishTasks);
        transport = new SimTransport(machine.network(), config.cluster().nodeId(), embedder::wake);
        shard = new Shard(
                new HostSetup(
                        config,
                        journal,
                        underlying.recovered().incarnation(),
                        transport,
                        embedder::stateMachine,
                        embedder::listener,
                        new Clocks(machine.clock()::monotonicNs, machine.clock()::wallMs, chance::nextLong),
                        tasks,
                        completions::add,
                        false),
                embedder);
        shard.onWork(embedder::wake);
    }

    /** What consecutive starts would recover, by group id. As {@link Rehearsal#recover}. */
    public static List<Map<Integer, Recovered>> rehearse(
            SimStore store, BalsaConfig config, JournalConfig records, int starts) {
        SimStore copy = store.copy();
        List<Map<Integer, Recovered>> all = new ArrayList<>();
        while (all.size() < starts) {
            copy.losePower(records.durability() == Durability.PAGE_CACHE ? PageCache.KEPT : PageCache.LOST);
            SimJournalThreads threads =
                    new SimJournalThreads(new EventQueue(), copy, new DiskPace(new Chance(0)), () -> {});
            SharedJournal shared = SharedJournal.open(
                    new RecordJournal(copy, Shard.identity(config), records, threads, () -> null, true),
                    Shard.journalSettings(config.section(HostConfig.class)),
                    threads::finishTasks);
            Map<Integer, Recovered> groups = new TreeMap<>();
            for (int groupId : shared.groups()) {
                groups.put(groupId, shared.open(groupId).recovered());
            }
            for (int groupId : shared.vacantGroups()) {
                // A replica that has returned may end before that is durable.
                groups.put(groupId, shared.reopen(groupId).recovered());
            }
            all.add(groups);
        }
        return all;
    }

    /** One pass of the scrub, which takes no time. */
    public void scrub() {
        underlying.scrub(bytes -> {});
    }

    public Shard shard() {
        return shard;
    }

    public SharedJournal journal() {
        return journal;
    }

    /** Runs a round, and then completes the futures that it resolved. @return the amount of work done */
    public int turn() {
        int work = shard.turn();
        complete();
        return work;
    }

    private void complete() {
        while (!completions.isEmpty()) {
            completions.remove().run();
        }
    }

    /** Ends at once. Its calls get no outcome. */
    public void kill() {
        tasks.kill();
        threads.kill();
        transport.close();
    }

    /** Ends in good order. */
    public void stop() {
        shard.finish(true);
        complete();
        tasks.kill();
    }
}
