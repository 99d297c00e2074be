/** How tests start processes and mount disks. Whatever a test starts here ends with that test. */
@NullMarked
package io.balsa.harness;

import org.jspecify.annotations.NullMarked;
