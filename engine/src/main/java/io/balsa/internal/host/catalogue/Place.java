package io.balsa.internal.host.catalogue;

/** Whether a host is to have a replica of a group. */
public enum Place {
    HERE,
    /** No, but the group is moving and may still need one there. */
    LEAVING,
    /** No: it was moved, and a leader has reported the end of that move. This alone erases nothing (Rule 68). */
    LEFT,
    /** No: the host was replaced, or never had one. */
    ELSEWHERE,
    NO_SUCH_GROUP
}
