/**
 * The links from this node to the others: which members answer, which refuse to listen, and who has to hear of this node. Loop
 * thread.
 */
@NullMarked
package io.balsa.internal.peer;

import org.jspecify.annotations.NullMarked;
