/** Request handling and replies on a node: writes, reads and admin requests of local callers, clients and other members. Loop thread. */
@NullMarked
package io.balsa.internal.request;

import org.jspecify.annotations.NullMarked;
