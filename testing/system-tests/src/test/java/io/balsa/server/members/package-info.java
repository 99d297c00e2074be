/** Machines that come and go and leaders that hand over, as the clients of a cluster of real processes see it. */
@NullMarked
package io.balsa.server.members;

import org.jspecify.annotations.NullMarked;
