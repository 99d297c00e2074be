@NullMarked
package io.balsa.cli.doctor;

import org.jspecify.annotations.NullMarked;
