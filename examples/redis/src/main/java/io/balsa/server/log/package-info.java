/** What of the server's log goes where. Found by Logback; imports nothing of ours. */
@NullMarked
package io.balsa.server.log;

import org.jspecify.annotations.NullMarked;
