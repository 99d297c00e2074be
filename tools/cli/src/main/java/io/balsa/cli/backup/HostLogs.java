package io.balsa.cli.backup;

import io.balsa.RaftHostClient;
import io.balsa.api.ClusterOutcome;
import io.balsa.api.Member;
import io.balsa.internal.host.LogEnds;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Asks every host where its logs end, once for each sync, so that the copies of idle groups need not ask. The follower's thread. */
final class HostLogs {
    /** After this a host's last answer no longer counts, and groups that depend on it are asked one by one. */
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final RaftHostClient client;
    private final Map<Integer, CompletableFuture<Answer>> pending = new HashMap<>();
    private final Map<Integer, Answer> answers = new HashMap<>();
    private List<Member> hosts = List.of();
    private @Nullable CompletableFuture<ClusterOutcome> listing;
    private long listedChanges = -1;

    /** @param pages by the id after which each begins */
    private record Answer(long askedAtMs, NavigableMap<Integer, LogEnds> pages) {}

    HostLogs(RaftHostClient client) {
        this.client = client;
    }

    /** @param catalogueChanges rises when the hosts may have changed */
    void ask(long catalogueChanges) {
        if (listing != null && listing.isDone()) {
            if (listing.join() instanceof ClusterOutcome.Done done) {
                hosts = done.membership().all();
            } else {
                listedChanges = -1;
            }
            listing = null;
        }
        if (listing == null && listedChanges != catalogueChanges) {
            listedChanges = catalogueChanges;
            listing = client.hosts(TIMEOUT);
        }
        answers.keySet().retainAll(hosts.stream().map(Member::id).toList());
        for (Member host : hosts) {
            if (!pending.containsKey(host.id())) {
                pending.put(host.id(), request(host));
            }
        }
    }

    private CompletableFuture<Answer> request(Member host) {
        Answer next = new Answer(System.currentTimeMillis(), new TreeMap<>());
        return readPages(host, 0, answers.get(host.id()) instanceof Answer last ? last.pages : Map.of(), next);
    }

    private CompletableFuture<Answer> readPages(Member host, int afterId, Map<Integer, LogEnds> known, Answer next) {
        LogEnds old = known.get(afterId);
        return client.logEnds(host.address(), afterId, old == null ? 0 : old.digest(), TIMEOUT)
                .thenCompose(page -> {
                    // A host that has taken over the address of another must not count twice.
                    if (page.host() == host.id()) {
                        next.pages.put(afterId, old != null && old.digest() == page.digest() ? old : page);
                    }
                    return page.lastGroupId() > afterId
                            ? readPages(host, page.lastGroupId(), known, next)
                            : CompletableFuture.completedFuture(next);
                });
    }

    /** @return whether a host has answered */
    boolean poll() {
        boolean hasAnswer = false;
        for (var requests = pending.entrySet().iterator(); requests.hasNext(); ) {
            var request = requests.next();
            if (!request.getValue().isDone()) {
                continue;
            }
            if (request.getValue().isCompletedExceptionally()) {
                answers.remove(request.getKey());
            } else {
                answers.put(request.getKey(), request.getValue().join());
                hasAnswer = true;
            }
            requests.remove();
        }
        return hasAnswer;
    }

    VoterLogs of(int groupId) {
        VoterLogs logs = new VoterLogs();
        for (Answer answer : answers.values()) {
            var page = answer.pages.lowerEntry(groupId);
            if (page != null && page.getValue().logs().get(groupId) instanceof LogEnds.Log log) {
                logs.add(log, answer.askedAtMs);
            }
        }
        return logs;
    }
}
