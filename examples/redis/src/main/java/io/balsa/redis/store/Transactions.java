package io.balsa.redis.store;

import io.balsa.api.ResultWriter;
import java.util.function.IntConsumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** Carries several requests out as one command: all, or none when a key has changed that they rely on. */
final class Transactions {
    /** What an answer takes that is a number or a word. */
    private static final int SHORT = Integer.BYTES + 1 + Long.BYTES;

    private final KeyTable table;
    private final RequestReader request;
    private final Answer answer;
    private final Introductions introductions;
    private final UserTable users;
    private final IntConsumer operations;
    private final RequestReader whole = new RequestReader();
    private final Answers answers;
    private final WholeAnswers wholeAnswers = new WholeAnswers();
    /** Of requests. */
    private int count;
    /** Whether each is answered with a number or a word. */
    private boolean areShort;

    /** @param operations carries out the operation of that code, whose operands the reader has */
    Transactions(
            KeyTable table,
            RequestReader request,
            Answer answer,
            Introductions introductions,
            UserTable users,
            IntConsumer operations) {
        this.users = users;
        this.table = table;
        this.request = request;
        this.answer = answer;
        this.introductions = introductions;
        this.operations = operations;
        this.answers = new Answers(answer.limit());
    }

    /** {@link Operation#EXECUTE}: an answer that does not fit is lost, and what the request did is not. */
    void execute(ResultWriter result) {
        if (isRefused(Operation.UNKNOWN_VERSION, Long.MAX_VALUE)) {
            return;
        }
        answers.begin(count);
        answer.wrap(answers);
        for (int i = 0; i < count; i++) {
            carryOutNext();
            answers.next();
        }
        answers.writeTo(result);
    }

    /** {@link Operation#EXECUTE_WHOLE}. */
    void executeWhole(ResultWriter result) {
        long beforeMs = request.readLong();
        int longest = request.readVarint();
        if (isRefused(introductions.roster().version(), beforeMs)) {
            return;
        }
        if (longest == 0) {
            executeSilently();
            answer.wrap(result).put(Result.OK);
            return;
        }
        int own = answer.limit();
        // What this node could answer with must not decide what it holds.
        answer.limit(longest);
        boolean areDone = areDone(longest);
        answer.limit(own);
        if (areDone) {
            wholeAnswers.writeTo(result, own);
        } else {
            users.rollBack();
            answer.wrap(result).put(Result.TOO_MANY);
        }
    }

    private void executeSilently() {
        for (int i = 0; i < count; i++) {
            wholeAnswers.begin(0);
            answer.wrap(wholeAnswers);
            carryOutNext();
        }
    }

    /** @return false when their answers do not fit; then nothing has happened */
    private boolean areDone(int longest) {
        boolean surelyFit = areShort && 1 + (long) SHORT * count <= longest;
        if (!surelyFit) {
            table.beginUndoable();
        }
        wholeAnswers.begin(longest);
        answer.wrap(wholeAnswers);
        for (int i = 0; i < count && wholeAnswers.fit(); i++) {
            wholeAnswers.next(Operation.isAnsweredDifferently(carryOutNext()));
        }
        if (!surelyFit) {
            table.endUndoable(wholeAnswers.fit());
        }
        return wholeAnswers.fit();
    }

    private byte carryOutNext() {
        whole.readBlob();
        request.wrap(whole.buffer(), whole.blobOffset(), whole.blobLength());
        byte operation = request.readByte();
        operations.accept(operation);
        return operation;
    }

    /**
     * Reads all, and answers when nothing is to be done. Else the first request is the next to be read.
     *
     * @param version  of the newest operation allowed
     * @param beforeMs the cluster's time from which on it is too late
     */
    private boolean isRefused(int version, long beforeMs) {
        DirectBuffer buffer = request.buffer();
        whole.wrap(buffer, request.position(), request.remaining());
        boolean isUnchanged = isUnchanged();
        count = whole.readVarint();
        areShort = true;
        int first = whole.position();
        for (int i = 0; i < count && !whole.isMalformed(); i++) {
            whole.readBlob();
            byte operation = whole.blobLength() == 0 ? Operation.EXECUTE : buffer.getByte(whole.blobOffset());
            if (!Operation.isPartOfMany(operation) || Operation.versionOf(operation) > version) {
                answer.put(Result.MALFORMED);
                return true;
            }
            areShort &= Operation.isShortlyAnswered(operation) || isPlainSet(operation);
        }
        if (answer.refusedUnless(whole.isComplete() && !request.isMalformed())) {
            return true;
        }
        if (!isUnchanged || table.nowMs() >= beforeMs) {
            answer.put(Result.NIL);
            return true;
        }
        whole.position(first);
        return false;
    }

    /** Whether the request just read sets a value and does not ask for the old one. */
    private boolean isPlainSet(byte operation) {
        return (operation == Operation.SET || operation == Operation.SET_IF)
                && whole.blobLength() > 1
                && (whole.buffer().getByte(whole.blobOffset() + 1) & Operation.RETURN_OLD) == 0;
    }

    /** Reads all of what is relied on. */
    private boolean isUnchanged() {
        boolean isUnchanged = true;
        int relied = whole.readVarint();
        for (int i = 0; i < relied && !whole.isMalformed(); i++) {
            long changedAt = whole.readLong();
            whole.readBlob();
            Entry entry = table.find(whole.buffer(), whole.blobOffset(), whole.blobLength());
            isUnchanged &= changedAt == changedAt(entry);
        }
        return isUnchanged;
    }

    /** What {@link Operation#CHANGED} answers for a key. */
    static long changedAt(@Nullable Entry entry) {
        return entry == null ? -1 : entry.changedAt;
    }
}
