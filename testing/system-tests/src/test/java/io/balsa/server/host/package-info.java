@NullMarked
package io.balsa.server.host;

import org.jspecify.annotations.NullMarked;
