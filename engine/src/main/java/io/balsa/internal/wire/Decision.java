package io.balsa.internal.wire;

import io.balsa.codec.CheckReportDecoder;
import io.balsa.codec.SnapshotOfferDecoder;

/**
 * An operator's decision that the state of one member is right (Rule 70). Most clusters never have one, and a sleeping group reports after
 * every command, so reports leave its fields out until there is one.
 *
 * @param id higher for a later decision
 */
public record Decision(long id, int member) {
    public static final Decision NONE = new Decision(0, 0);

    public static Decision of(SnapshotOfferDecoder offer) {
        return new Decision(offer.decisionId(), offer.chosenMember());
    }

    /** Returns {@code expected} if it is equal, so that repeated reports allocate nothing. */
    public static Decision of(CheckReportDecoder report, Decision expected) {
        if (!isIn(report)) {
            return NONE;
        }
        boolean isExpected = report.decisionId() == expected.id && report.chosenMember() == expected.member;
        return isExpected ? expected : new Decision(report.decisionId(), report.chosenMember());
    }

    /** Whether the report has the fields from {@code decisionId} on. Before its checks are read. */
    public static boolean isIn(CheckReportDecoder report) {
        return report.encodedLength() >= CheckReportDecoder.awaitsWitnessEncodingOffset();
    }

    public boolean exists() {
        return id > 0;
    }

    public boolean isAfter(Decision other) {
        return id > other.id || (id == other.id && member > other.member);
    }
}
