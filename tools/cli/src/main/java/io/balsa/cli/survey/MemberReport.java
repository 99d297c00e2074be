package io.balsa.cli.survey;

/**
 * How one member stands, as it says itself and as the leader sees it.
 *
 * @param id           of the member
 * @param address      where the others reach it
 * @param clients      its Redis port; empty when it has none, or never told
 * @param role         its part, in small letters; {@code unknown} when it does not answer
 * @param term         its term; -1 when it does not answer
 * @param appliedIndex last index that its state machine reflects; -1 when it does not answer
 * @param lag          entries that it lacks, as the leader knows; -1 when not known
 * @param silentMs     since the leader heard it; -1 when not known
 * @param isWell       whether nothing has to be done
 * @param note         what is wrong, why, and what to do; empty when nothing is
 */
public record MemberReport(
        int id,
        String address,
        String clients,
        String role,
        long term,
        long appliedIndex,
        long lag,
        long silentMs,
        boolean isWell,
        String note) {}
