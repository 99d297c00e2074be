@NullMarked
package io.balsa.server.admin;

import org.jspecify.annotations.NullMarked;
