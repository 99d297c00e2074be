/** The links of a client: when they are opened, kept as spares, opened again and closed. Clients of nodes, of hosts and the commands share it. */
@NullMarked
package io.balsa.internal.client.link;

import org.jspecify.annotations.NullMarked;
