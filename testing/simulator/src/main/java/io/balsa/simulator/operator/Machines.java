package io.balsa.simulator.operator;

/** What a procedure can do to the machines of a plan. */
public interface Machines {
    /** Starts a new machine of that id, unless there is one. */
    void join(int id);

    /** Starts a node with the settings that the plan gives it. @return false if it runs, must stay away, or cannot start */
    boolean start(int id);

    /** Whether the operator can send it a request. */
    boolean isInReach(int id);

    /** Whether its data was wiped, or it was readmitted. */
    boolean hasLostData(int id);
}
