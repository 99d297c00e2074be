package io.balsa.internal.eventloop;

/**
 * A component of a replica's event loop that can hold work or memory between turns. A group sleeps only if all its parts are idle, and then
 * has them release their buffers. Loop thread, between turns.
 */
public interface LoopPart {
    /** Whether only a frame, a call, the journal, a background task or a timer of the state machine can give it work. */
    boolean isIdle();

    /** Gives up memory that is not in use. Also called while it is not idle. */
    void releaseBuffers();
}
