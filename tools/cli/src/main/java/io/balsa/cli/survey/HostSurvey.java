package io.balsa.cli.survey;

import io.balsa.RaftHostClient;
import io.balsa.api.Member;
import io.balsa.internal.host.HostReport;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** Asks every host of a cluster for its report, over the hosts' own ports. One thread. */
public final class HostSurvey {
    /** A host that the others do not hear gets less time: it is probably down. */
    private static final long FOR_A_DOWN_HOST_NS = TimeUnit.SECONDS.toNanos(1);

    private static final long PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(5);

    private final RaftHostClient client;
    private final List<String> given;
    private List<Member> hosts = List.of();
    private List<NodeInfo> values = List.of();
    private Map<String, String> refusals = Map.of();

    /** @param addresses of some hosts; one that answers is enough, because it names the others */
    public HostSurvey(RaftHostClient client, List<String> addresses) {
        this.client = client;
        this.given = List.copyOf(addresses);
    }

    /** @return null if no host answers within that time */
    public @Nullable HostsStatus take(Duration patience) {
        long beganNs = System.nanoTime();
        Map<String, CompletableFuture<HostReport>> questions = new LinkedHashMap<>();
        Map<String, HostReport> answers = new HashMap<>();
        Map<String, String> tooOld = new TreeMap<>();
        List<String> addresses = new ArrayList<>(given);
        while (true) {
            hosts.forEach(host -> addresses.add(host.address()));
            addresses.forEach(address -> questions.computeIfAbsent(address, at -> client.report(at, patience)));
            addresses.clear();
            questions.forEach((address, question) -> {
                if (question.state() == CompletableFuture.State.SUCCESS) {
                    answers.put(address, question.resultNow());
                } else if (question.state() == CompletableFuture.State.FAILED
                        && question.exceptionNow() instanceof IllegalStateException refused) {
                    tooOld.put(address, String.valueOf(refused.getMessage()));
                }
            });
            HostReport best = bestInformed(answers);
            hosts = best == null ? hosts : best.catalogue().hosts();
            long tookNs = System.nanoTime() - beganNs;
            if (tookNs >= patience.toNanos()
                    || tooOld.size() == questions.size()
                    || (best != null && isComplete(best, answers, tooOld.keySet(), tookNs))) {
                questions.values().forEach(question -> question.cancel(false));
                refusals = tooOld;
                values = answers.values().stream()
                        .map(report -> new NodeInfo(report.values()))
                        .toList();
                return best == null ? null : HostsStatus.of(best.catalogue(), answers, tooOld);
            }
            LockSupport.parkNanos(PAUSE_NS);
        }
    }

    /** The status values of the hosts that answered the last {@link #take}. */
    public List<NodeInfo> values() {
        return values;
    }

    /** Why hosts that answered the last {@link #take} were refused, by their addresses. Their releases are too old. */
    public Map<String, String> refusals() {
        return refusals;
    }

    private static @Nullable HostReport bestInformed(Map<String, HostReport> answers) {
        List<NodeInfo> all = answers.values().stream()
                .map(report -> new NodeInfo(report.values()))
                .toList();
        return answers.values().stream()
                .filter(report -> !Histories.isReplaced(new NodeInfo(report.values()), all))
                .max(Comparator.comparingLong(
                                (HostReport report) -> report.catalogue().hostsIndex())
                        .thenComparing(report -> report.catalogue().leader() == report.id())
                        .thenComparing(report -> report.catalogue().leader() != 0))
                .orElse(null);
    }

    private boolean isComplete(HostReport best, Map<String, HostReport> answers, Set<String> refused, long tookNs) {
        return hosts.stream()
                .allMatch(host -> answers.containsKey(host.address())
                        || refused.contains(host.address())
                        || (tookNs >= FOR_A_DOWN_HOST_NS && best.hostsDown().contains(host.id())));
    }
}
