/**
 * What the loop of a node does in a turn: it admits frames, drives the core, the journal and the transport, applies what is committed, and
 * hands the rest to {@code io.balsa.internal.request}. One thread owns everything here.
 */
@NullMarked
package io.balsa.internal.runtime;

import org.jspecify.annotations.NullMarked;
