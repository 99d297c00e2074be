@NullMarked
package io.balsa.cli.survey;

import org.jspecify.annotations.NullMarked;
