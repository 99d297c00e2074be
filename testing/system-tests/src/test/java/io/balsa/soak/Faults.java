package io.balsa.soak;

import static org.assertj.core.api.Assertions.assertThat;

import io.balsa.harness.Program;
import io.balsa.server.ethernet.Ethernet;
import io.balsa.soak.Deployment.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Injects one fault at a time into a {@link Deployment}, and ends it. While a majority is reachable, every client must be served during the fault. */
final class Faults {
    private static final int MAX_HOLD_MS = 12_000;
    private static final int MAX_LOSS_PERCENT = 10;
    private static final int MAX_REPLACE_ATTEMPTS = 3;

    private final Deployment deployment;
    private final Random random;
    private final Consumer<String> log;
    private @Nullable Member spared;

    enum Kind {
        RELEASE,
        BACKUP_KILL,
        KILL,
        LOST_DATAGRAMS,
        MEMBER_INTERFACE,
        CLIENT_INTERFACE,
        REPLACEMENT,
        RENEWAL,
        OVERLOAD;

        /** Whether it ends a process whose growth is to be measured. */
        boolean hidesLeaks() {
            return this == RELEASE || this == BACKUP_KILL;
        }
    }

    Faults(Deployment deployment, Random random, Consumer<String> log) {
        this.deployment = deployment;
        this.random = random;
        this.log = log;
    }

    /** Chooses a member that is neither killed nor replaced from now on. */
    Member spareOne() {
        spared = any(deployment.members);
        return spared;
    }

    void inject(Kind kind) throws IOException, InterruptedException {
        List<Member> mortal = deployment.members.stream()
                .filter(member -> !member.equals(spared))
                .toList();
        switch (kind) {
            case RELEASE -> release();
            case BACKUP_KILL -> {
                log.accept("killing the backup");
                deployment.killAndStartBackup();
            }
            case KILL -> kill(victim("killing", mortal));
            case LOST_DATAGRAMS -> loseDatagrams(1 + random.nextInt(MAX_LOSS_PERCENT));
            case MEMBER_INTERFACE -> failInterface(victim("taking down the interface of", deployment.members).machine);
            case CLIENT_INTERFACE -> {
                log.accept("taking down the interface of the clients and the backup");
                failInterface(deployment.clientMachine);
            }
            case REPLACEMENT -> {
                boolean isDead = random.nextBoolean();
                replace(victim(isDead ? "killing and replacing" : "replacing", mortal), isDead);
            }
            case RENEWAL -> renewCertificates();
            case OVERLOAD -> overload();
        }
    }

    private Member any(List<Member> members) {
        return members.get(random.nextInt(members.size()));
    }

    /** Half of the victims are made the leader first. Otherwise the spared member is, so that it is measured in that role too. */
    private Member victim(String action, List<Member> candidates) {
        Member victim = any(candidates);
        if ((random.nextBoolean() ? victim : spared) instanceof Member leader) {
            Waits.until(leader + " to lead", () -> leader.process().ask("lead").equals("true"));
            deployment.awaitServed();
        }
        boolean leads = Integer.parseInt(victim.process().ask("leader")) == victim.id;
        log.accept(action + " " + victim + (leads ? ", the leader" : ""));
        return victim;
    }

    private void hold() {
        Waits.pause(Duration.ofMillis(random.nextInt(MAX_HOLD_MS)));
    }

    private void release() throws InterruptedException {
        int release = deployment.nextRelease();
        log.accept("rolling out release " + release);
        for (Member member : deployment.members) {
            member.process().stop();
            member.start();
            member.summary();
        }
        Waits.until("the release to be in force", () -> Integer.parseInt(deployment.clients.ask("version")) == release);
    }

    private void kill(Member victim) throws InterruptedException {
        victim.process().kill();
        deployment.awaitServed();
        hold();
        victim.start();
        victim.summary();
    }

    private void loseDatagrams(int percent) {
        log.accept("dropping " + percent + " % of all datagrams");
        for (int machine = 1; machine <= Ethernet.CLIENT; machine++) {
            deployment.network.filter(
                    machine, "iifname eth0 meta l4proto udp numgen random mod 100 lt " + percent + " drop");
        }
        deployment.awaitServed();
        hold();
        deployment.network.onEachMachine("nft delete table ip firewall");
    }

    private void failInterface(Machine machine) {
        deployment.network.on(machine.number, "ip link set eth0 down");
        if (machine.number != Ethernet.CLIENT) {
            deployment.awaitServed();
        }
        hold();
        deployment.network.on(machine.number, "ip link set eth0 up");
    }

    private void replace(Member old, boolean isDead) throws IOException, InterruptedException {
        Member witness = deployment.members.get(deployment.members.indexOf(old) == 0 ? 1 : 0);
        if (isDead) {
            old.process().kill();
        }
        Member successor = deployment.new Member(old.machine);
        successor.configure(deployment.members);
        successor.start();
        successor.process().ask("term"); // waits for its start
        // An election can interrupt the change, and a busy machine can cause one. Nothing else excuses a failure.
        for (int attempt = 1; witness.process().ask("has " + old.id).equals("true"); attempt++) {
            witness.summary();
            String term = witness.process().ask("term");
            Program command = deployment.command("member", "replace", old.id, successor.id + "=" + successor.address());
            if (command.started().awaitExit() == 0) {
                break;
            }
            witness.summary();
            if (attempt == MAX_REPLACE_ATTEMPTS || witness.process().ask("term").equals(term)) {
                throw new AssertionError("balsa member replace failed:\n" + command.output());
            }
            log.accept("an election has interrupted the replacement: "
                    + command.output().strip());
        }
        if (!isDead) {
            old.process().awaitEnd("removed");
        }
        deployment.onReplaced(old, successor);
    }

    private void overload() {
        Member leader = any(deployment.members);
        Waits.until(leader + " to lead", () -> leader.process().ask("lead").equals("true"));
        deployment.awaitServed();
        log.accept("overloading the cluster, which " + leader + " leads");
        String term = leader.process().ask("term");
        long commands = refused(leader, "commands");
        long reads = refused(leader, "reads");
        deployment.clients.ask("overload");
        Waits.pause(Overload.MIN_DURATION);
        deployment.awaitServed();
        log.accept("  " + deployment.clients.ask("relieve"));
        assertThat(leader.process().ask("term"))
                .as("the term after the overload")
                .isEqualTo(term);
        assertThat(refused(leader, "commands"))
                .as("commands that the leader refused")
                .isGreaterThan(commands);
        assertThat(refused(leader, "reads")).as("reads that the leader refused").isGreaterThan(reads);
    }

    private static long refused(Member member, String kind) {
        return Long.parseLong(member.process().ask("refused " + kind));
    }

    private void renewCertificates() throws IOException {
        log.accept("renewing all certificates");
        // A client that starts between the replacement of its two files would rightly fail.
        deployment.clients.ask("pause");
        deployment.certificates.renewClients();
        deployment.clients.ask("resume");
        for (Member member : deployment.members) {
            String loaded = "valid until " + deployment.certificates.issue(Certificates.member(member.id));
            Waits.until(
                    member + " to load its certificate",
                    () -> member.process().log().stream().anyMatch(line -> line.contains(loaded)));
        }
    }
}
