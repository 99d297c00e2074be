@NullMarked
package io.balsa.server.survey;

import org.jspecify.annotations.NullMarked;
