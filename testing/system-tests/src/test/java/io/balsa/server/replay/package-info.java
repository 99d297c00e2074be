/** Replay, by its API and its command, over real journals. */
package io.balsa.server.replay;
