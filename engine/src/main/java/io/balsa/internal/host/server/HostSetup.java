package io.balsa.internal.host.server;

import io.balsa.api.RaftListener;
import io.balsa.api.StateMachine;
import io.balsa.config.BalsaConfig;
import io.balsa.internal.eventloop.Clocks;
import io.balsa.internal.host.catalogue.GroupSpec;
import io.balsa.internal.host.journal.SharedJournal;
import io.balsa.spi.Transport;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.IntFunction;

/**
 * What a shard is made of. The simulator brings its own of each.
 *
 * @param incarnation of the journal's directory
 * @param stateMachines makes a new one for a group, in the background
 * @param listeners by group id; called on the shard, so they must hand over and return
 * @param background runs what may wait for a disk
 * @param completers completes futures
 * @param isVirtual whether each group has a virtual thread; else the shard calls its turns
 */
public record HostSetup(
        BalsaConfig config,
        SharedJournal journal,
        long incarnation,
        Transport transport,
        Function<GroupSpec, StateMachine> stateMachines,
        IntFunction<RaftListener> listeners,
        Clocks clocks,
        Executor background,
        Executor completers,
        boolean isVirtual) {}
