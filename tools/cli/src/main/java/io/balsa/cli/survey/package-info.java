/** How a whole cluster stands: each member is asked, and what they say is put together. */
@NullMarked
package io.balsa.cli.survey;

import org.jspecify.annotations.NullMarked;
