package io.balsa.internal.request;

/** The disks and links of a host, for which the entries of all its groups queue together (Rule 89). */
public interface SharedQueue {
    /** What the other leaders of the host have in flight. During a turn. */
    long uncommittedBytesOfOthers();

    /** For how long the entries of all groups together may queue. */
    long longestQueueNs();
}
