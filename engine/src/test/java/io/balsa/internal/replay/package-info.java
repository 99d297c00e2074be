@NullMarked
package io.balsa.internal.replay;

import org.jspecify.annotations.NullMarked;
