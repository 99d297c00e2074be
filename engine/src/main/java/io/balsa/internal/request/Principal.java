package io.balsa.internal.request;

import io.balsa.api.Identity;
import io.balsa.spi.Transport;
import org.jspecify.annotations.Nullable;

/**
 * The authenticated peer of a client link.
 *
 * @param member the member whose certificate it presented; 0 for a client's certificate
 */
public record Principal(Identity identity, int member) {
    /**
     * While a frame of that link is delivered.
     *
     * @param known the result for its last frame, which is reused if nothing has changed
     * @return null for plain text
     */
    public static @Nullable Principal of(Transport transport, long clientLink, @Nullable Principal known) {
        Identity identity = transport.identityOf(clientLink);
        if (identity == null) {
            return null;
        }
        int member = transport.memberOf(clientLink);
        boolean isSame = known != null && known.member == member && known.identity.equals(identity);
        return isSame ? known : new Principal(identity, member);
    }
}
