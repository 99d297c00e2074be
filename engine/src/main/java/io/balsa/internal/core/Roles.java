package io.balsa.internal.core;

import io.balsa.api.RoleName;

/**
 * The three roles of one node. They are built once and entered again and again, and find each other here for their
 * transitions.
 */
final class Roles {
    final Voter voter;
    final Follower follower;
    final Candidate candidate;
    final Leader leader;

    private final RaftState state;
    private RoleName present = RoleName.FOLLOWER;

    Roles(RaftState state) {
        this.state = state;
        voter = new Voter(state);
        follower = new Follower(state, this);
        candidate = new Candidate(state, this);
        leader = new Leader(state, this);
    }

    /** The role that the node is in. */
    RoleName present() {
        return present;
    }

    /** The node is in that role from now on, in the present term. */
    void present(RoleName role) {
        present = role;
        state.observer.onRole(role, state.term());
    }
}
