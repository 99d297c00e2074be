package io.balsa.api;

/** The role of a node (Raft §5.1). */
public enum RoleName {
    FOLLOWER,
    CANDIDATE,
    LEADER
}
