package io.balsa.internal.host.journal;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The notes of all groups, read from their {@link SecondCopy}. That needs no lock on the journal, so the host may run. */
public final class GroupNotes {
    private final VoteFiles files;

    private GroupNotes(VoteFiles files) {
        this.files = files;
    }

    /**
     * @param directory returns the content of a file of the data directory, or null
     * @return null if the copy is damaged, or missing as in the directory of an earlier release
     */
    public static @Nullable GroupNotes read(Function<String, byte @Nullable []> directory) {
        VoteFiles files = VoteFiles.load(directory);
        return files == null ? null : new GroupNotes(files);
    }

    /** Empty if the group has no such note. */
    public byte[] note(int groupId, String name) {
        VoteFiles.Group group = files.groups().get(groupId);
        return group == null ? new byte[0] : group.promises().note(name);
    }
}
