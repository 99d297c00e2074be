package io.balsa.internal.host.catalogue;

import io.balsa.api.Member;
import io.balsa.api.Membership;
import io.balsa.internal.core.Members;
import io.balsa.internal.membership.History;
import io.balsa.internal.membership.OwnIncarnation;
import io.balsa.spi.Journal;
import io.balsa.spi.JournalException;
import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a group was created with. It never changes.
 *
 * @param type chosen by the embedder, to pick the state machine
 * @param founders the hosts of its first voters; the first is its preferred leader
 */
public record GroupSpec(int id, String name, String type, List<Integer> founders) {
    private static final Pattern HOST_NAME = Pattern.compile("host-([0-9]{1,9}):1");
    /** The priority of the preferred leader. */
    public static final int PREFERRED = Member.DEFAULT_PRIORITY + 1;
    /** The note that has the definition of a group, so that it starts without the catalogue. */
    public static final String NOTE = "group";

    /** The notes that stay on a host which a replica has left: who that replica was, and what it has promised (Rule 66). */
    public static final Set<String> LASTING_NOTES =
            Set.of(NOTE, OwnIncarnation.NOTE, History.NOTE, Members.PLEDGE_NOTE);

    private static final byte NOTE_VERSION = 1;

    public GroupSpec {
        founders = List.copyOf(founders);
    }

    /**
     * A member of a group. Hosts are reached at their addresses in the catalogue, so the one here is only a name, and does not go stale when
     * a host moves.
     */
    public static Member member(int host, int priority) {
        return new Member(host, "host-" + host + ":1", priority);
    }

    /** The host that the address of a {@link #member} names; 0 for a real address. */
    public static int hostOf(String address) {
        Matcher name = HOST_NAME.matcher(address);
        return name.matches() ? Integer.parseInt(name.group(1)) : 0;
    }

    /** What a host with an empty log takes for the members. One that is no founder waits to be added. */
    public Membership initialMembers(int self) {
        List<Member> voters = founders.stream()
                .map(host -> member(host, host.equals(founders.getFirst()) ? PREFERRED : Member.DEFAULT_PRIORITY))
                .toList();
        List<Member> joining = founders.contains(self) ? List.of() : List.of(member(self, Member.DEFAULT_PRIORITY));
        return new Membership(voters, List.of(), joining);
    }

    public void keepIn(Journal journal) {
        journal.keepNote(NOTE, CatalogueCalls.encode(NOTE_VERSION, this::writeTo));
    }

    public static GroupSpec keptIn(Journal journal, int groupId) {
        return ofNote(journal.note(NOTE), groupId);
    }

    public static GroupSpec ofNote(byte @Nullable [] note, int groupId) {
        if (note == null || note.length == 0 || note[0] != NOTE_VERSION) {
            throw new JournalException("the journal has no definition of group " + groupId
                    + " that this release can read; start the release that wrote it");
        }
        return CatalogueCalls.decode(note, GroupSpec::readFrom);
    }

    public void writeTo(DataOutput out) throws IOException {
        out.writeInt(id);
        out.writeUTF(name);
        out.writeUTF(type);
        writeIds(founders, out);
    }

    public static GroupSpec readFrom(DataInput in) throws IOException {
        return new GroupSpec(in.readInt(), in.readUTF(), in.readUTF(), readIds(in));
    }

    public static void writeIdsByGroup(SortedMap<Integer, List<Integer>> ids, DataOutput out) throws IOException {
        out.writeInt(ids.size());
        for (Map.Entry<Integer, List<Integer>> group : ids.entrySet()) {
            out.writeInt(group.getKey());
            writeIds(group.getValue(), out);
        }
    }

    public static SortedMap<Integer, List<Integer>> readIdsByGroup(DataInput in) throws IOException {
        SortedMap<Integer, List<Integer>> ids = new TreeMap<>();
        for (int left = in.readInt(); left > 0; left--) {
            ids.put(in.readInt(), readIds(in));
        }
        return ids;
    }

    public static void writeIds(List<Integer> ids, DataOutput out) throws IOException {
        out.writeInt(ids.size());
        for (int id : ids) {
            out.writeInt(id);
        }
    }

    public static List<Integer> readIds(DataInput in) throws IOException {
        List<Integer> ids = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            ids.add(in.readInt());
        }
        return List.copyOf(ids);
    }
}
