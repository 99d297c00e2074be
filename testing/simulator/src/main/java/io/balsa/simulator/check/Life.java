package io.balsa.simulator.check;

/** A generation of a member, in a term: what promises something, and has to keep it. */
record Life(int node, int generation, long term) {}
