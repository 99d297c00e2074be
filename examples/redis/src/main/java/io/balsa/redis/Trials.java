package io.balsa.redis;

import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.script.Budget;
import io.balsa.redis.script.ScriptException;
import io.balsa.redis.script.Stopped;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;

/**
 * Scripts, alone or in a transaction. They run on this node, on copies of their keys, and what they wrote goes through the log. So no replica
 * depends on how another one, or the next release, runs scripts, and none can hold up a loop. When somebody else was faster with one of the
 * keys, all runs again.
 */
final class Trials {
    private final Call call;
    private final Trial.Needs needs = new Trial.Needs();
    private final ScriptConfig config;
    private final ReplyWriter reply = new ReplyWriter();

    /** What is tried. */
    @FunctionalInterface
    private interface Body {
        void run(Trial trial, Budget budget) throws ScriptException;
    }

    private Trials(Call call) {
        this.call = call;
        this.config = call.node.config().scripts();
    }

    /** Carries one script out and answers. */
    static void run(Call call, ScriptCall script) {
        Trials trials = new Trials(call);
        script.keys().forEach(key -> trials.needs.keys.add(ByteBuffer.wrap(key)));
        trials.carryOut((trial, budget) -> script.run(trial, budget, trials.reply));
    }

    /** Carries out a transaction that has scripts, and answers. */
    static void run(Call call, List<Transaction.Queued> queued, List<Transaction.Watched> watched) {
        Trials trials = new Trials(call);
        trials.needs.watched.addAll(watched);
        trials.carryOut((trial, budget) -> {
            trials.reply.array(queued.size());
            for (Transaction.Queued command : queued) {
                trials.runPart(trial, budget, command);
            }
        });
    }

    /** A script that fails has changed nothing; if it has, the others cannot go on either. */
    private void runPart(Trial trial, Budget budget, Transaction.Queued command) throws ScriptException {
        if (reply.length() > call.node.config().outputBufferBytes()) {
            throw new Trial.Unanswered(
                    "ERR the answers of the transaction are longer than balsa.server.output-buffer-limit; nothing was"
                            + " written. Put fewer commands into it, or raise that limit");
        }
        if (!ScriptCommands.RUNNING.contains(command.spec().name())) {
            byte[] answer = trial.callWhole(command);
            budget.hold(answer.length);
            budget.check();
            reply.raw(answer, 0, answer.length);
            return;
        }
        Denial denial = call.access.check(command.spec(), command.words());
        if (denial != null) {
            reply.error(denial.atExec());
            return;
        }
        ReplyWriter part = new ReplyWriter().version(call.session.version);
        int before = trial.effects();
        try {
            // Compiling a long script takes turns on the processors too.
            budget.releaseProcessor();
            ScriptCommands.find(
                            call.node.scripts(), command.words(), command.spec().name())
                    .run(trial, budget, part);
        } catch (ScriptException e) {
            if (e.isStopped() || trial.effects() > before) {
                throw new Trial.Unanswered(
                        "EXECABORT Transaction discarded because a script failed: " + e.getMessage());
            }
            part.clear();
            part.error(e.getMessage());
        }
        reply.raw(part.toBuffer().array(), 0, part.length());
    }

    private void carryOut(Body body) {
        call.keepPlace();
        AtomicBoolean isKilled = call.node.scripts().began();
        try {
            if (!attempt(body, isKilled::get)) {
                repeat(body, isKilled::get);
            }
            call.reply().raw(reply.toBuffer().array(), 0, reply.length());
        } catch (Trial.Unanswered | Stopped e) {
            call.error(String.valueOf(e.getMessage()));
        } finally {
            call.node.scripts().ended(isKilled);
        }
    }

    /** Somebody was faster. Those of this node that heard the same take turns from now on, and do not hinder each other. */
    private void repeat(Body body, BooleanSupplier isKilled) {
        long deadlineNs = System.nanoTime() + config.timeoutNs();
        ReentrantLock turn = needs.keys.isEmpty()
                ? new ReentrantLock()
                : call.node.scripts().turnOf(needs.keys.iterator().next());
        awaitTurn(turn);
        try {
            while (!attempt(body, isKilled)) {
                if (System.nanoTime() - deadlineNs > 0) {
                    throw busy();
                }
            }
        } finally {
            turn.unlock();
        }
    }

    private void awaitTurn(ReentrantLock turn) {
        try {
            if (!turn.tryLock(config.timeoutNs(), TimeUnit.NANOSECONDS)) {
                throw busy();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Trial.Unanswered("ERR the connection is closing; nothing was written");
        }
    }

    private static Trial.Unanswered busy() {
        return new Trial.Unanswered(
                "BUSY other clients keep changing the keys of the script, and balsa.server.script-timeout has expired;"
                        + " nothing was written");
    }

    /** @return whether there is a reply; else nothing was done, and it has to be tried again */
    private boolean attempt(Body body, BooleanSupplier isKilled) {
        reply.clear();
        reply.version(call.session.version);
        try (Budget budget = call.node.scripts().budget(isKilled)) {
            Trial trial = new Trial(call, needs, budget);
            // Waiting for a leader, or for the connection's earlier writes, is not the script's time.
            budget.restartClock();
            budget.check();
            try {
                body.run(trial, budget);
            } catch (ScriptException e) {
                reply.clear();
                reply.error(e.getMessage());
                budget.releaseProcessor();
                return e.isStopped() || trial.isTrue();
            }
            budget.releaseProcessor();
            if (trial.commit()) {
                return true;
            }
            if (trial.isWatchedChanged()) {
                reply.clear();
                reply.nilArray();
                return true;
            }
            return false;
        } catch (Trial.Again e) {
            return false;
        }
    }
}
