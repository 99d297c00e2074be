package io.balsa.internal.request;

import io.balsa.api.Identity;
import io.balsa.api.Identity.Role;
import io.balsa.api.Reason;
import io.balsa.codec.RequestKind;
import io.balsa.internal.client.ClusterCalls;
import io.balsa.internal.core.Raft;
import io.balsa.internal.security.CertificateName;
import io.balsa.internal.wire.CursorRequest;
import io.balsa.spi.Transport;
import java.util.Set;
import java.util.function.IntPredicate;
import org.agrona.DirectBuffer;
import org.agrona.collections.Int2ObjectHashMap;
import org.agrona.collections.Long2ObjectHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Knows who is behind a request, and decides what a client may do (Rule 40). Members, and plain-text clients where they are accepted, may do
 * everything. Loop thread.
 */
public final class Authorizer {
    private final Raft raft;
    private final Transport transport;
    private IntPredicate isRemoved;
    private Role commandRole = Role.WRITE;
    private Set<String> feedReaders = Set.of();

    // Made on demand, because a host has very many loops.
    private @Nullable Long2ObjectHashMap<Principal> byLink;
    private @Nullable Int2ObjectHashMap<Identity> members;

    public Authorizer(Raft raft, Transport transport) {
        this.raft = raft;
        this.transport = transport;
        this.isRemoved = raft.members()::isShutOut;
    }

    /**
     * For a group of a host. Before the first turn.
     *
     * @param forCommands the role that commands and sessions need
     * @param isRemovedHost whose certificate no client may use; a host that only left this group keeps its rights
     */
    public void useRules(Role forCommands, IntPredicate isRemovedHost) {
        commandRole = forCommands;
        isRemoved = isRemovedHost;
    }

    /** The clients of these names may read the feed and use cursors, whatever their role. Before the first turn. */
    public void allowFeedTo(Set<String> names) {
        feedReaders = names;
    }

    /**
     * Notes who sent the client frame that is being delivered.
     *
     * @return false for plain text where TLS is required, which the transport should have dropped
     */
    public boolean authenticate(long link) {
        Principal known = principalOf(link);
        Principal principal = Principal.of(transport, link, known);
        if (principal == null) {
            return known == null && !transport.requiresTls();
        }
        if (!principal.equals(known)) {
            byLink = byLink == null ? new Long2ObjectHashMap<>() : byLink;
            byLink.put(link, principal);
        }
        return true;
    }

    void remove(long link) {
        if (byLink != null) {
            byLink.remove(link);
        }
    }

    /** Of a client that has sent a frame; null for plain text. */
    @Nullable
    Principal principalOf(long link) {
        return byLink == null ? null : byLink.get(link);
    }

    /** The identity that the state machine sees. */
    @Nullable
    Identity callerOf(Requester from) {
        if (from.kind == Requester.CLIENT) {
            Principal principal = principalOf(from.source);
            return principal == null ? null : principal.identity();
        }
        if (!transport.offersTls()) {
            return null;
        }
        return ofMember(
                from.kind == Requester.MEMBER
                        ? (int) from.source
                        : raft.envelope().nodeId());
    }

    private Identity ofMember(int id) {
        members = members == null ? new Int2ObjectHashMap<>() : members;
        Identity identity = members.get(id);
        if (identity == null) {
            identity = new CertificateName.Member(raft.envelope().clusterName(), id).identity();
            members.put(id, identity);
        }
        return identity;
    }

    /** @return why that client may not make the request; null if it may */
    @Nullable
    Reason refusal(Principal client, RequestKind kind, DirectBuffer payload, int offset, int length) {
        Role needed = switch (kind) {
            case QUERY, READ, PROBE -> Role.READ;
            case SUBMIT, SUBMIT_BATCH, ONCE, ONCE_BATCH, SESSION -> commandRole;
            case CLUSTER -> {
                if (CursorRequest.isOne(payload, offset, length)) {
                    yield isAboutOwnCursors(CursorRequest.decode(payload, offset, length))
                            ? Role.READ
                            : feedRole(client);
                }
                yield ClusterCalls.asksForMembers(payload, offset, length) ? Role.READ : Role.OPERATE;
            }
            default -> Role.OPERATE;
        };
        return refusal(client, needed);
    }

    /** A host's catalogue has no topics. A backup that may not read the log must leave no cursor behind. */
    private boolean isAboutOwnCursors(@Nullable CursorRequest request) {
        return request != null
                && !request.name().startsWith("backup-")
                && commandRole != Role.OPERATE
                && switch (request.change()) {
                    case OPEN, MOVE, DELETE, LIST -> true;
                    default -> false;
                };
    }

    /** The name of a client that may read only topics, and has only its own cursors; null for everybody else. */
    @Nullable
    String topicReaderOf(Requester from) {
        Principal client = from.kind == Requester.CLIENT ? principalOf(from.source) : null;
        return client == null || mayReadFeed(from.source)
                ? null
                : client.identity().name();
    }

    /** After {@link #authenticate}: why that client may not read the node's status; null if it may. */
    public @Nullable Reason refusalOfStatus(long link) {
        Principal client = principalOf(link);
        return client == null ? null : refusal(client, Role.READ);
    }

    /** After {@link #authenticate}: why that client may not make an operator's request, as a message for it; null if it may. */
    public @Nullable String refusalOfOperator(long link) {
        Principal client = principalOf(link);
        Reason refusal = client == null ? null : refusal(client, Role.OPERATE);
        if (refusal == null) {
            return null;
        }
        return refusal == Reason.REMOVED_MEMBER
                ? "the certificate belongs to a removed member; use one with the role operate"
                : "this needs a certificate with the role operate";
    }

    /** After {@link #authenticate}. */
    public boolean mayReadFeed(long link) {
        Principal client = principalOf(link);
        return client == null || refusal(client, feedRole(client)) == null;
    }

    /** After {@link #authenticate}: who that client is, if it has the role {@code read}; null otherwise, and for plain text. */
    public @Nullable Identity readerOf(long link) {
        Principal client = principalOf(link);
        return client == null || refusal(client, Role.READ) != null ? null : client.identity();
    }

    /** The feed shows every caller's commands, and bypasses what the state machine allows in queries, so the role {@code read} alone is not enough. */
    private Role feedRole(Principal client) {
        return feedReaders.contains(client.identity().name()) ? Role.READ : Role.OPERATE;
    }

    /** Whether that client may have a session, and so receive messages. */
    boolean mayHaveSession(Principal client) {
        return refusal(client, commandRole) == null;
    }

    private @Nullable Reason refusal(Principal client, Role needed) {
        if (client.member() != 0 && isRemoved.test(client.member())) {
            return Reason.REMOVED_MEMBER;
        }
        if (client.identity().role().includes(needed)) {
            return null;
        }
        return needed == Role.WRITE ? Reason.WRITE_ROLE_NEEDED : Reason.OPERATE_ROLE_NEEDED;
    }
}
