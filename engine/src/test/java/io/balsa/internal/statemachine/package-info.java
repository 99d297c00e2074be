@NullMarked
package io.balsa.internal.statemachine;

import org.jspecify.annotations.NullMarked;
