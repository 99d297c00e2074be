package io.balsa.typed;

import io.balsa.api.Command;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;

/** Notes that expire after a second, which their author is told. {@link Clear} stands for a command of a new release. */
class Notes extends TypedStateMachine<Notes.Edit, String, Notes.Reply, Notes.State> {
    static final Protocol<Edit, String, Reply> PROTOCOL = Protocol.of(Edit.class, String.class, Reply.class);

    sealed interface Edit {}

    record Add(String text) implements Edit {}

    record AllowClear() implements Edit {}

    record Clear() implements Edit {}

    sealed interface Reply {}

    record Texts(List<String> texts) implements Reply {}

    record Expired(String text) implements Reply {}

    record Note(String text, long session) {}

    record State(LinkedHashMap<Long, Note> notes, boolean allowsClear) {}

    Notes() {
        super(PROTOCOL, State.class, new State(new LinkedHashMap<>(), false));
    }

    @Override
    protected boolean accepts(Edit edit) {
        return state.allowsClear() || !(edit instanceof Clear);
    }

    @Override
    protected boolean freesSpace(Edit edit) {
        return edit instanceof Clear;
    }

    @Override
    protected Reply apply(Edit edit, Command entry) {
        switch (edit) {
            case Add(String text) -> {
                state.notes().putFirst(entry.index(), new Note(text, entry.session()));
                effects().schedule(entry.index(), entry.clusterTimeMs() + 1000);
            }
            case AllowClear _ -> state = new State(state.notes(), true);
            case Clear _ -> state.notes().clear();
        }
        return query("");
    }

    @Override
    public void onTimer(long timer, long index, long clusterTimeMs) {
        Note note = state.notes().remove(timer);
        if (note != null) {
            send(note.session(), new Expired(note.text()));
        }
    }

    /** The notes with a prefix, newest first. */
    @Override
    protected Reply query(String prefix) {
        List<String> texts = new ArrayList<>();
        state.notes().values().forEach(note -> texts.add(note.text()));
        texts.removeIf(text -> !text.startsWith(prefix));
        return new Texts(texts);
    }
}
