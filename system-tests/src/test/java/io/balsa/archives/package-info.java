/** The check behind {@code .ci/archives}. The archives hold no code, so the state machines here follow the types and rules in their READMEs. */
@NullMarked
package io.balsa.archives;

import org.jspecify.annotations.NullMarked;
