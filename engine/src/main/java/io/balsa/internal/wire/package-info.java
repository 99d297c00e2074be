/**
 * The frames that members exchange: their envelope, how they are sent, and the checks that one passes before anything of it is used. Loop
 * thread.
 */
@NullMarked
package io.balsa.internal.wire;

import org.jspecify.annotations.NullMarked;
