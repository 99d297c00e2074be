package io.balsa.redis.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.redis.store.Roster.Introduced;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/**
 * Keeps the {@link Roster}. Operations that a release does not know would change the state of newer nodes alone, so they are
 * refused until each member has said in the log that it knows them: from that entry on, every replica carries them out.
 */
final class Introductions {
    private final RequestReader request;
    private final Answer answer;
    private volatile Roster roster = Roster.EMPTY;

    Introductions(RequestReader request, Answer answer) {
        this.request = request;
        this.answer = answer;
    }

    /** Any thread. */
    Roster roster() {
        return roster;
    }

    /** What a snapshot said. */
    void restore(Roster ofSnapshot) {
        roster = ofSnapshot;
    }

    /** Whether every member knows the operations of that version. */
    boolean allKnow(int version) {
        return roster.version() >= version;
    }

    void introduce() {
        int id = request.readVarint();
        int version = request.readVarint();
        int port = request.readVarint();
        request.readBlob();
        byte[] host = new byte[request.blobLength()];
        request.buffer().getBytes(request.blobOffset(), host);
        int[] members = readMembers();
        if (answer.refusedUnless(request.isComplete() && members.length > 0)) {
            return;
        }
        List<Introduced> nodes = new ArrayList<>(roster.nodes());
        nodes.removeIf(node -> node.id() == id);
        nodes.add(new Introduced(id, version, new String(host, UTF_8), port));
        nodes.sort(Comparator.comparingInt(Introduced::id));
        // What was in force once stays so: entries that rely on it may follow.
        roster = new Roster(Math.max(roster.version(), commonVersion(nodes, members)), nodes);
        answer.put(Result.OK);
    }

    private int[] readMembers() {
        int count = request.readVarint();
        if (count > request.remaining()) {
            return new int[0];
        }
        int[] members = new int[count];
        for (int i = 0; i < count; i++) {
            members[i] = request.readVarint();
        }
        return members;
    }

    private static int commonVersion(List<Introduced> nodes, int[] members) {
        int common = Integer.MAX_VALUE;
        for (int member : members) {
            common = Math.min(
                    common,
                    nodes.stream()
                            .filter(node -> node.id() == member)
                            .mapToInt(Introduced::version)
                            .findAny()
                            .orElse(Roster.EMPTY.version()));
        }
        return common;
    }
}
