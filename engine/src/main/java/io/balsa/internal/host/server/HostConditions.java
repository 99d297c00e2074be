package io.balsa.internal.host.server;

import io.balsa.internal.core.Condition;
import io.balsa.internal.core.SyncTime;
import io.balsa.internal.host.catalogue.Catalogue;
import org.agrona.collections.Hashing;

/** What this host knows about the hosts of one group's members. The catalogue's own group ignores drains and preferences. */
record HostConditions(int groupId, Catalogue catalogue, HostLinks hosts, SyncTime syncs) implements Condition.Hosts {
    @Override
    public Condition of(int member) {
        if (member == hosts.self() ? !hosts.isOpen() : !hosts.isFit(member)) {
            return Condition.UNFIT;
        }
        boolean isLeaving = catalogue.isDrained(member) || catalogue.successorIn(groupId, member) != member;
        return isLeaving && groupId != Catalogue.GROUP_ID ? Condition.AVOIDED : Condition.FIT;
    }

    @Override
    public boolean isSteady(int member) {
        return groupId != Catalogue.GROUP_ID && hosts.isSteady(member);
    }

    @Override
    public boolean isCutOff(int member, int other) {
        return hosts.isUp(other) && hosts.reportsDown(member, other);
    }

    @Override
    public boolean isDiskStalled() {
        return hosts.isOpen() && !hosts.isFit(hosts.self());
    }

    @Override
    public boolean syncsFaster(int member) {
        return hosts.syncsFaster(member, DiskWatchdog.FASTER_FACTOR);
    }

    @Override
    public boolean explainsSlowSync() {
        return hosts.explainsSlowSync();
    }

    @Override
    public long exchangeNs() {
        return hosts.exchangeNs();
    }

    @Override
    public int order(int member) {
        return Hashing.hash(Hashing.compoundKey(groupId, member));
    }
}
