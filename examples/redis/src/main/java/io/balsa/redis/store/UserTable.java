package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Applies the operations on {@link Users}. Other threads see all changes of a command at once, after {@link #commit}. */
final class UserTable {
    private final RequestReader request;
    private final Answer answer;
    private volatile Users committed = Users.INITIAL;

    /** Null until the present command changes a user. */
    private Users.@Nullable Editor pending;

    private long index;

    UserTable(RequestReader request, Answer answer) {
        this.request = request;
        this.answer = answer;
    }

    /** Any thread. */
    Users users() {
        return committed;
    }

    void restore(Users ofSnapshot) {
        committed = ofSnapshot;
    }

    /** A command of the log begins. */
    void begin(long commandIndex) {
        index = commandIndex;
    }

    void commit() {
        if (pending != null) {
            committed = pending.build();
            pending = null;
        }
    }

    /** Drops the changes of the present command. */
    void rollBack() {
        pending = null;
    }

    void set() {
        String name = readText();
        List<UserChange> changes = new ArrayList<>();
        boolean areKnown = true;
        for (int left = request.readVarint(); left > 0 && !request.isMalformed(); left--) {
            UserChange.Kind kind = UserChange.Kind.of(request.readByte());
            String operand = readText();
            if (kind == null) {
                areKnown = false;
            } else {
                changes.add(new UserChange(kind, operand));
            }
        }
        if (!answer.refusedUnless(request.isComplete() && areKnown)) {
            editor().change(name, changes, index);
            answer.put(Result.OK);
        }
    }

    void delete() {
        int count = request.readList(1);
        if (answer.refusedUnless(count > 0)) {
            return;
        }
        int deleted = 0;
        for (int i = 0; i < count; i++) {
            deleted += editor().delete(readText()) ? 1 : 0;
        }
        answer.putInteger(deleted);
    }

    private Users.Editor editor() {
        if (pending == null) {
            pending = committed.edit();
        }
        return pending;
    }

    private String readText() {
        return new String(request.readBytes(), ISO_8859_1);
    }
}
