@NullMarked
package io.balsa.journal.scrub;

import org.jspecify.annotations.NullMarked;
