/** The check behind {@code .ci/archives}. The state machines here follow the types and rules in the READMEs of the archives, or their source where an archive has it. */
@NullMarked
package io.balsa.archives;

import org.jspecify.annotations.NullMarked;
