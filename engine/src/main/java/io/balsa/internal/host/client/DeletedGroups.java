package io.balsa.internal.host.client;

import io.balsa.internal.client.CallForms;
import io.balsa.internal.host.catalogue.CatalogueCalls;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.Executor;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets the clients of deleted groups be collected although nobody closes them. An idle client hears of no deletion, so for each group that
 * is opened two older ones are looked up in the catalogue. That keeps the undetected ones in proportion to the live ones. Loop thread.
 */
final class DeletedGroups {
    private static final int CHECKS_PER_OPEN = 2;

    private final CatalogueCalls catalogue;
    private final Executor loop;

    /** The one that was checked longest ago is the first. */
    private final LinkedHashMap<GroupClient, String> names = new LinkedHashMap<>();

    /** They refuse calls for as long as the application holds them. */
    private final Set<GroupClient> retired = Collections.newSetFromMap(new WeakHashMap<>());

    DeletedGroups(CallForms calls, Executor loop) {
        this.loop = loop;
        catalogue = new CatalogueCalls(
                bytes -> calls.call(CallForms.SUBMIT, new UnsafeBuffer(bytes), 0, bytes.length),
                bytes -> calls.call(CallForms.QUERY, new UnsafeBuffer(bytes), 0, bytes.length));
    }

    void onOpened(GroupClient client, String name) {
        for (int left = Math.min(CHECKS_PER_OPEN, names.size()); left > 0; left--) {
            Map.Entry<GroupClient, String> oldest = Objects.requireNonNull(names.pollFirstEntry());
            names.putLast(oldest.getKey(), oldest.getValue());
            check(oldest.getKey(), oldest.getValue());
        }
        names.putLast(client, name);
    }

    private void check(GroupClient client, String name) {
        var _ = catalogue.isDeleted(name, client.groupId).thenAccept(isDeleted -> {
            if (isDeleted) {
                loop.execute(client::confirmDeletion);
            }
        });
    }

    /** It has ended, or a host has reported that its group is deleted. */
    void onGone(GroupClient client) {
        names.remove(client);
        if (client.hasEnded()) {
            retired.remove(client);
        } else if (retired.add(client)) {
            client.retire();
        }
    }

    List<GroupClient> retired() {
        return new ArrayList<>(retired);
    }
}
