@NullMarked
package io.balsa.server.doctor;

import org.jspecify.annotations.NullMarked;
