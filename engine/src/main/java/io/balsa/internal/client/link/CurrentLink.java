package io.balsa.internal.client.link;

import io.balsa.api.Reason;
import io.balsa.spi.ClientTransport;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** A client loop's view of whichever of the {@link ClientLinks} it uses. {@link #connect} only selects one. Loop thread. */
public abstract class CurrentLink implements ClientTransport {
    private static final int MAX_WATCHES = 8;

    private @Nullable Link link;
    private Link.@Nullable Use use;

    /** The owner of the links. */
    protected abstract ClientLinks links();

    /** Null before the first and after the last use. */
    public final @Nullable Link link() {
        return link;
    }

    /** @param address null for none */
    protected final void select(@Nullable String address) {
        if (link != null) {
            link.release();
        }
        link = address == null ? null : links().acquire(address);
        use = link == null ? null : link.use();
    }

    /** Of the selected link. Null before the first and after the last use. */
    public final Link.@Nullable Use use() {
        return use;
    }

    /** Of the {@link #use}. */
    public final Link.State state() {
        return use == null ? Link.State.DOWN : use.state();
    }

    /** The link to that address, if changing to it costs only a hello. */
    public final @Nullable Link readyLink(String member) {
        return addressOf(member) instanceof String address ? links().findReady(address) : null;
    }

    /** The link to that address, the first time that any client asks since it went down; otherwise null. */
    public final @Nullable Link takeOutage(String member) {
        Link found = addressOf(member) instanceof String address ? links().find(address) : null;
        return found != null && found.takeOutage() ? found : null;
    }

    /** Of the link to a member, whose address a group knows only as the name of its host. Null if that is unknown. */
    protected @Nullable String addressOf(String member) {
        return member;
    }

    /** Whether this client may ask a follower about the present silence. A few are enough for all groups on a link. */
    public final boolean takeWatch() {
        return link != null && link.silence.watches++ < MAX_WATCHES;
    }

    /** The silent node has lost its lead, so the other groups on the link need not wait for their timeout. */
    public final void onReplaced() {
        if (link != null) {
            link.markDown();
        }
    }

    /** Sends the last frame of a connection, which gets no answer. */
    public void leave(Consumer<ClientTransport> goodbye) {
        if (isConnected() && link != null) {
            goodbye.accept(link.transport());
        }
    }

    /** The addresses of all links, for the log. */
    @Override
    public final String triedAddresses() {
        return links().toString();
    }

    @Override
    public final boolean isConnected() {
        return use != null && use.isConnected();
    }

    @Override
    public boolean monitorsLink() {
        return link != null && link.transport().monitorsLink();
    }

    @Override
    public final boolean isHandshaking() {
        return link != null && link.transport().isHandshaking();
    }

    @Override
    public final @Nullable Reason refusal() {
        if (link != null && link.refusal() instanceof Reason own) {
            return own;
        }
        // A client that a full leader has refused is usually with another member, which only sends it back.
        Reason other = links().refusal();
        return other == Reason.TOO_MANY_CLIENTS || link == null || !link.isUp() ? other : null;
    }

    @Override
    public final boolean hasRoom() {
        return isConnected() && link != null && link.transport().hasRoom();
    }

    @Override
    public final boolean send(DirectBuffer frame, int offset, int length) {
        return isConnected() && link != null && link.send(frame, offset, length);
    }

    @Override
    public final int maxFrameLength() {
        return links().maxFrameLength();
    }
}
