package io.balsa.redis;

import io.balsa.redis.resp.ReplyWriter;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.Result;

/**
 * KEYS. The store answers it at one moment as long as the keys fit in one of its answers; more keys are gathered as SCAN does, in
 * parts that hold the node's loop up for no longer than a SCAN may.
 */
final class KeysCommand {
    /** For what is counted beyond the keys. */
    private static final int MARGIN = 1024;

    private final Call call;
    private final ReplyWriter elements = new ReplyWriter();
    private final ElementEncoder encoder;
    private int count;
    private long takenBytes;

    private KeysCommand(Call call) {
        this.call = call;
        this.encoder = new ElementEncoder(elements);
    }

    static void keys(Call call) {
        call.request(Operation.KEYS);
        call.with(1);
        if (call.isGathering()) {
            call.readApart(Shape.PLAIN);
            return;
        }
        Question question = call.ask();
        if (refused(call, question)) {
            return;
        }
        if (question.answer()[0] == Result.ANSWER_TOO_LARGE) {
            KeysCommand command = new KeysCommand(call);
            try {
                command.gather();
            } finally {
                call.node.memory().give(command.takenBytes);
            }
        } else {
            new ReplyEncoder(call.reply(), call.node.redirection()).encode(question.answer(), Shape.PLAIN);
        }
    }

    private void gather() {
        long cursor = 0;
        do {
            call.request(Operation.SCAN).putLong(cursor).putVarint(Integer.MAX_VALUE);
            Question question = call.with(1).ask();
            if (refused(call, question)) {
                return;
            }
            byte[] answer = question.answer();
            if (answer[0] != Result.SCAN) {
                call.error(ErrorText.ofResult(answer[0]));
                return;
            }
            int end = answer.length - Long.BYTES;
            count += ElementEncoder.count(answer, end);
            encoder.elements(answer, end, Shape.PLAIN);
            cursor = ReplyEncoder.longAt(answer, end);
            if (elements.length() > call.node.config().outputBufferBytes() - MARGIN || !takeMemory()) {
                call.error(ErrorText.TOO_MANY_KEYS);
                return;
            }
        } while (cursor != 0);
        call.reply().array(count).raw(elements.toBuffer().array(), 0, elements.length());
    }

    /** For the elements, their spare room, and the copy in the reply. */
    private boolean takeMemory() {
        long more = 3L * elements.length() - takenBytes;
        boolean isTaken = call.node.memory().tryTake(more);
        takenBytes += isTaken ? more : 0;
        return isTaken;
    }

    private static boolean refused(Call call, Question question) {
        if (question.reason() != null) {
            call.error(call.node.redirection().notApplied(question.reason(), false));
        }
        return question.reason() != null;
    }
}
