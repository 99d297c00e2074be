package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.RaftClient;
import io.balsa.server.chaos.ListHistory;
import io.balsa.soak.SoakService.Changed;
import io.balsa.soak.SoakService.Forget;
import io.balsa.soak.SoakService.Page;
import io.balsa.soak.SoakService.ReadList;
import io.balsa.soak.SoakService.ReadPage;
import io.balsa.soak.SoakService.Reply;
import io.balsa.soak.SoakService.Subscribe;
import io.balsa.soak.SoakService.Summary;
import io.balsa.transport.aeron.AeronClientTransport;
import io.balsa.transport.aeron.AeronConfig;
import io.balsa.typed.TableCopy;
import io.balsa.upgrade.Console;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReadWriteLock;
import java.util.concurrent.locks.ReentrantReadWriteLock;

/** The process of the clients and the {@link TableCopy}. It ends at the first wrong outcome. Arguments: the addresses and the TLS settings. */
final class SoakClients {
    static final int CLIENTS = 50;

    private static final int STARTING_AT_ONCE = 4;

    private final AeronConfig transport;
    private final OutcomeChecker checker = new OutcomeChecker();
    private final ReadWriteLock load = new ReentrantReadWriteLock(true);
    private final List<Caller> callers = new ArrayList<>();
    private final TableCopy<Integer, Integer> copy = new TableCopy<>(
            SoakService.PROTOCOL, new Subscribe(), ReadPage::new, reply -> ((Page) reply).page(), SoakClients::merge);
    private final RaftClient subscriber;
    private final Overload overload;
    private volatile Map<Integer, Integer> copied = Map.of();
    private String addresses;
    private int opened;

    private SoakClients(String addresses, String tls) {
        this.addresses = addresses;
        transport = AeronConfig.of(tls);
        subscriber =
                settings().sessionTimeout(Waits.LIMIT).messages(copy.listener()).start();
        overload = new Overload(this::settings, checker);
    }

    public static void main(String[] args) {
        Sampler.start();
        SoakClients clients = new SoakClients(args[0], args[1]);
        Console.serve(words -> switch (words[0]) {
            case "add" -> clients.add();
            case "addresses" -> clients.setAddresses(words[1]);
            case "served" -> clients.awaitServed();
            case "overload" -> clients.startOverload();
            case "relieve" -> clients.endOverload();
            case "pause" -> clients.pause();
            case "check" -> clients.checkListsAndCopy();
            case "resume" -> clients.resume();
            case "version" -> clients.checker.version();
            case "totals" -> clients.totals();
            default -> throw new IllegalArgumentException(words[0]);
        });
    }

    private synchronized RaftClient.Builder settings() {
        opened++;
        return RaftClient.builder(List.of(addresses.split(",")))
                .cluster(Certificates.CLUSTER)
                .transport(() -> AeronClientTransport.open(transport))
                .onLostResults(lost -> {
                    System.err.println("a client was told of a recovery that did not happen: " + lost);
                    Runtime.getRuntime().halt(1);
                });
    }

    /** For new clients. Running ones have to discover the members. */
    private synchronized String setAddresses(String current) {
        addresses = current;
        return current;
    }

    private synchronized String totals() {
        return opened + " clients, " + checker.totals();
    }

    /** Few start at once: unlike real clients, these take their processor time from the members. */
    private int add() {
        if (callers.isEmpty()) {
            Thread.ofPlatform().name("copy").start(this::pollCopy);
        }
        callers.add(new Caller(this::settings, checker, load.readLock(), callers.size()));
        Thread.ofPlatform().name("caller-" + callers.size()).start(callers.getLast());
        Waits.until(
                "the first calls", () -> callers.stream().filter(Caller::isNew).count() < STARTING_AT_ONCE);
        return callers.size();
    }

    private static void merge(Reply message, TableCopy.Changes<Integer, Integer> changes) {
        Changed changed = (Changed) message;
        if (changed.value() == 0) {
            changes.remove(changed.counter());
        } else {
            changes.put(changed.counter(), changed.value());
        }
    }

    private void pollCopy() {
        try {
            while (true) {
                copy.poll(subscriber, Duration.ofSeconds(1));
                copied = copy.isComplete() ? copy.toTable() : Map.of();
            }
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    /** Returns the seconds that it took. */
    private long awaitServed() {
        long startNs = System.nanoTime();
        callers.forEach(Caller::wakeUp);
        Waits.until("every client to be served", () -> callers.stream().allMatch(each -> each.isServedSince(startNs)));
        return Waits.since(startNs).toSeconds();
    }

    private boolean startOverload() {
        overload.start();
        return true;
    }

    /** Returns how the calls have ended. */
    private String endOverload() {
        overload.stop();
        pause();
        String counts = checker.endOverload();
        resume();
        overload.checkRecovery();
        return counts;
    }

    /** Waits until every call has its final outcome, and returns the state that follows from them. */
    private Summary pause() {
        try {
            assertThat(load.writeLock().tryLock(Waits.LIMIT.toSeconds(), TimeUnit.SECONDS))
                    .as("every call has ended")
                    .isTrue();
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
        return checker.expected();
    }

    private boolean resume() {
        load.writeLock().unlock();
        return true;
    }

    /** Only while paused. Returns a log index after all commands so far. */
    private long checkListsAndCopy() {
        Waits.until("the TableCopy to equal the table", () -> checker.hasCounters(copied));
        var client = SoakService.PROTOCOL.client(subscriber);
        List<ListHistory> lists = checker.retireLists();
        for (ListHistory list : lists) {
            checker.endRead(
                    new OutcomeChecker.Call(list),
                    Waits.answer(() -> client.query(new ReadList(list.number)).join()));
        }
        return Waits.answer(() ->
                        client.submit(new Forget(lists.getLast().number + 1)).join())
                .index();
    }
}
