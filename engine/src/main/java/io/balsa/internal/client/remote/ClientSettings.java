package io.balsa.internal.client.remote;

import io.balsa.api.MessageListener;
import io.balsa.config.Address;
import io.balsa.config.LimitsConfig;
import io.balsa.config.LoopConfig;
import io.balsa.internal.client.SessionTerms;
import io.balsa.internal.client.link.LinkTimes;
import io.balsa.internal.client.remote.SeenLog.Listener;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a client is told by its builder.
 *
 * @param clusterName that the nodes have too
 * @param groupId     Raft group within the cluster
 * @param addresses   of some nodes, at least one; the others are learned
 * @param limits      of calls: lengths, queue, pending calls, timeouts; what concerns nodes alone is ignored
 * @param loop        where the loop runs and how it idles
 * @param times       of the connection
 * @param messages    who hears what the state machine sends; null for nobody
 * @param kept        null unless the client keeps its session alive
 * @param readsFromFollowers whether it looks for the leader only for other calls than reads
 * @param isOrdered   whether the loop delivers outcomes and messages, in log order
 * @param losses      receives the results that a recovery has lost; null for none
 * @param keepsSpares whether it keeps an idle link to each other voter
 */
public record ClientSettings(
        String clusterName,
        int groupId,
        List<String> addresses,
        LimitsConfig limits,
        LoopConfig loop,
        Times times,
        @Nullable Messages messages,
        @Nullable SessionTerms kept,
        boolean readsFromFollowers,
        boolean isOrdered,
        @Nullable Listener losses,
        boolean keepsSpares) {
    /** @throws IllegalArgumentException when there is no address, or a malformed one */
    public ClientSettings {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException(
                    "a client needs the address of at least one node, such as 127.0.0.1:9001");
        }
        addresses.forEach(Address::parse);
    }

    /** Of a client that hears no messages. */
    public ClientSettings(
            String clusterName,
            int groupId,
            List<String> addresses,
            LimitsConfig limits,
            LoopConfig loop,
            Times times) {
        this(clusterName, groupId, addresses, limits, loop, times, null, null, false, false, null, true);
    }

    /** These settings for one group of hosts. */
    public ClientSettings forGroup(int id, List<String> members) {
        return new ClientSettings(
                clusterName,
                id,
                members,
                limits,
                loop,
                times,
                messages,
                kept,
                readsFromFollowers,
                isOrdered,
                losses,
                keepsSpares);
    }

    /** {@code queueBytes}: of messages that wait for the listener; a power of two. */
    public record Messages(MessageListener listener, int queueBytes) {
        private static final int LEAST_BYTES = 1024;

        /** @throws IllegalArgumentException when the queue cannot have that length */
        public Messages {
            if (queueBytes < LEAST_BYTES || Integer.bitCount(queueBytes) != 1) {
                throw new IllegalArgumentException("messageQueueBytes is " + queueBytes
                        + ", and must be a power of two from " + LEAST_BYTES + " on, such as " + (1 << 20));
            }
        }
    }

    /**
     * Of the connection to a node.
     *
     * @param connectNs   a connection that is not up after so long is given up for the next address
     * @param keepAliveNs how often an open connection is tested
     * @param answerNs    a node that says nothing for so long is given up for the next address; time in which the client's own
     *                    loop stood still does not count. 0 for four fifths of the election timeout that the node tells
     */
    public record Times(long connectNs, long keepAliveNs, long answerNs) {
        private static final long MS = 1_000_000;

        /**
         * What suits a network within one place. Who is silent for nearly an election timeout will not be followed by its peers
         * much longer either, and a client that is at one of those then hears first who leads.
         */
        public static final Times DEFAULT = new Times(500 * MS, 100 * MS, 0);

        /** @throws IllegalArgumentException when one is not positive, or no answer could come in time */
        public Times {
            if (connectNs <= 0 || keepAliveNs <= 0 || answerNs != 0 && answerNs <= keepAliveNs) {
                throw new IllegalArgumentException("times must be positive, and the answer timeout (" + answerNs
                        + " ns) longer than the keep-alive interval (" + keepAliveNs + " ns)");
            }
        }

        /** Unless it is set, a little less than the election timeout, so that a client is with another node before the followers elect. */
        public long answerTimeoutNs(long electionNs) {
            return answerNs > 0 ? answerNs : Math.max(electionNs / 5 * 4, 2 * keepAliveNs);
        }

        public LinkTimes ofLinks(long nowNs) {
            return new LinkTimes(connectNs, keepAliveNs, nowNs);
        }
    }
}
