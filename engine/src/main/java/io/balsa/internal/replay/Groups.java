package io.balsa.internal.replay;

import io.balsa.internal.host.catalogue.Catalogue;
import io.balsa.spi.JournalException;
import io.balsa.spi.LogSource;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Finds the groups in a source that is of hosts. */
public final class Groups {
    private static final int LISTED_NAMES = 10;

    /** @param groupId null if the source is not of hosts */
    public record Selection(@Nullable Integer groupId, LogSource log) {}

    private Groups() {}

    /** The same source, with the logs of the groups separated if it is the data directory of a host. Closing either closes both. */
    public static LogSource resolve(LogSource source) throws IOException {
        try {
            return source.isSharedJournal() ? new HostSource(source) : source;
        } catch (JournalException damaged) {
            throw new IOException(source.name() + ": " + damaged.getMessage(), damaged);
        }
    }

    /**
     * The one log of a source.
     *
     * @param group null for a source that is not of hosts
     * @param timeMs at which the group had that name, as for {@link GroupNames#find}
     * @throws IllegalArgumentException if the source has no such group, or needs one
     */
    public static Selection find(LogSource source, @Nullable String group, long timeMs, Consumer<String> warnings)
            throws IOException {
        if (!source.isOfHosts()) {
            if (group != null) {
                throw new IllegalArgumentException(source.name() + " holds a single log, so name no group");
            }
            return new Selection(null, source);
        }
        LogSource hosts = resolve(source);
        LogSource log = hosts.ofGroup(Catalogue.GROUP_ID);
        if (log == null) {
            throw new IOException(source.name() + " lacks the catalogue of its groups");
        }
        Catalogue.Entry named = group == null ? null : GroupNames.find(log, group, timeMs, warnings);
        if (named == null) {
            throw new IllegalArgumentException(source.name()
                    + (group == null ? " holds the groups of hosts" : " has no group " + group) + "; name one of "
                    + names(GroupNames.newest(log)));
        }
        int id = named.spec().id();
        LogSource selected = hosts.ofGroup(id);
        if (selected == null) {
            throw new IllegalArgumentException(source.name() + " has no data of group " + group
                    + (GroupNames.newest(log).find(id) instanceof Catalogue.Entry entry
                            ? "; its replicas are on the hosts " + entry.hosts()
                            : ", which was deleted"));
        }
        if (timeMs == Long.MAX_VALUE && GroupNames.newest(log).isDeleted(id)) {
            long atMs = selected.completeAtMs();
            warnings.accept("group " + group + " was deleted, and this copy may lack its last entries"
                    + (atMs > 0 ? "; it is complete as of " + Instant.ofEpochMilli(atMs) : ""));
        }
        return new Selection(id, selected);
    }

    private static String names(Catalogue catalogue) {
        List<String> names = new ArrayList<>();
        catalogue.groups().forEach(entry -> names.add(entry.spec().name()));
        return names.size() <= LISTED_NAMES
                ? names.toString()
                : names.subList(0, LISTED_NAMES) + " and " + (names.size() - LISTED_NAMES) + " more";
    }
}
