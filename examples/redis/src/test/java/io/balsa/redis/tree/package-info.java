/** Tests of the tree. */
@NullMarked
package io.balsa.redis.tree;

import org.jspecify.annotations.NullMarked;
