package io.balsa.redis;

import io.balsa.redis.resp.Arguments;
import io.balsa.redis.store.Operation;
import io.balsa.redis.store.RequestEncoder;

/**
 * SET key value [NX | XX | IFEQ value | IFNE value | IFDEQ digest | IFDNE digest] [GET] [EX seconds | PX milliseconds | EXAT time | PXAT time | KEEPTTL].
 */
final class SetCommand {
    private static final byte[] NOTHING = {};

    private final Call call;
    private final Arguments words;
    private final ExpiryOption expiry = new ExpiryOption();
    private int flags;
    private int comparison = Operation.ALWAYS;
    private int compared;

    private SetCommand(Call call) {
        this.call = call;
        this.words = call.arguments;
    }

    static void set(Call call) {
        new SetCommand(call).carryOut();
    }

    private void carryOut() {
        for (int i = 3; i < words.count(); ) {
            int taken = take(i);
            if (taken == 0) {
                call.error(ErrorText.SYNTAX);
                return;
            }
            i += taken;
        }
        if (ComparingCommands.isNoDigest(words, comparison, compared)) {
            call.error(ComparingCommands.NO_DIGEST);
        } else if (expiry.isGiven() || comparison != Operation.ALWAYS) {
            setIf();
        } else {
            StringCommands.set(call, flags, Shape.PLAIN);
        }
    }

    /** @return how many words the option at {@code i} has; 0 when it is none, or does not go with the others */
    private int take(int i) {
        if (words.is(i, "GET")) {
            flags |= Operation.RETURN_OLD;
            return 1;
        }
        if (words.is(i, "NX") || words.is(i, "XX")) {
            int flag = words.is(i, "NX") ? Operation.IF_ABSENT : Operation.IF_PRESENT;
            boolean fits = comparison == Operation.ALWAYS && (flags & ~Operation.RETURN_OLD & ~flag) == 0;
            flags |= flag;
            return fits ? 1 : 0;
        }
        int found = ComparingCommands.comparison(words, i);
        if (found != Operation.ALWAYS) {
            boolean fits = comparison == Operation.ALWAYS && (flags & ~Operation.RETURN_OLD) == 0;
            comparison = found;
            compared = i + 1;
            return fits && compared < words.count() ? 2 : 0;
        }
        return words.is(i, "KEEPTTL") ? expiry.take(Operation.KEEP_EXPIRY) : expiry.take(words, i);
    }

    private void setIf() {
        RequestEncoder request = call.request(Operation.SET_IF).putByte(flags);
        if (!expiry.write(call, request, 1)) {
            return;
        }
        request.putByte(comparison);
        if (comparison == Operation.ALWAYS) {
            request.putBlob(NOTHING);
        } else {
            call.with(compared);
        }
        request.putVarint(call.node.config().maxValueLength());
        call.with(1).with(2).write(Shape.PLAIN);
    }
}
