package io.balsa.cli.command;

import io.balsa.cli.console.Table;
import io.balsa.cli.survey.HostsStatus;
import java.util.Locale;
import java.util.function.ToLongFunction;

/** What {@code status} and {@code top} print for hosts. */
final class HostTables {
    private HostTables() {}

    static String status(HostsStatus status) {
        Table table = new Table("id", "address", "replicas", "leaders", "asleep", "moving", "note");
        for (HostsStatus.Host host : status.hosts()) {
            table.row(
                    host.id(),
                    host.address(),
                    known(host, host.replicas()),
                    known(host, host.leaders()),
                    known(host, host.asleep()),
                    known(host, host.moving()),
                    host.note());
        }
        return framed(status, table);
    }

    /** @param rates commands a second, or {@link Rates#UNKNOWN} */
    static String top(HostsStatus status, ToLongFunction<HostsStatus.Host> rates) {
        Table table = new Table("id", "commands/s", "replicas", "leaders", "asleep", "moving", "note");
        for (HostsStatus.Host host : status.hosts()) {
            long rate = rates.applyAsLong(host);
            table.row(
                    host.id(),
                    rate == Rates.UNKNOWN ? "-" : String.format(Locale.ROOT, "%,d", rate),
                    known(host, host.replicas()),
                    known(host, host.leaders()),
                    known(host, host.asleep()),
                    known(host, host.moving()),
                    host.note());
        }
        return framed(status, table);
    }

    private static String known(HostsStatus.Host host, int count) {
        return host.answers() ? Integer.toString(count) : "-";
    }

    private static String framed(HostsStatus status, Table table) {
        String unhealthy = status.unhealthyGroups();
        return status.summary() + "\n\n" + table + (unhealthy.isEmpty() ? "" : "\n" + unhealthy);
    }
}
