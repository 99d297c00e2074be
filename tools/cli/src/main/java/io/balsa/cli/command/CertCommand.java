package io.balsa.cli.command;

import io.balsa.api.Identity;
import io.balsa.api.Member;
import io.balsa.cli.cert.CertificateFiles;
import io.balsa.cli.cert.CertificateFiles.Request;
import io.balsa.cli.console.Table;
import io.balsa.config.ClusterConfig;
import io.balsa.internal.security.CertificateName;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.time.Duration;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code balsa cert}: creates an authority and the certificates of members and clients. */
@Command(
        name = "cert",
        description = {
            "Creates a certificate authority and TLS certificates. Overwrites nothing.",
            "The first run creates the authority, a certificate for each member in the file, and one for the client"
                    + " admin, who may operate. Later runs add what --member and --client name."
        },
        mixinStandardHelpOptions = true)
final class CertCommand implements Callable<Integer> {
    private static final Pattern MEMBER = Pattern.compile("([1-9]\\d{0,9})(?:=(.+))?");
    private static final Pattern CLIENT = Pattern.compile("(\\w[\\w.@-]{0,63}):(read|write|operate)");
    private static final int MAX_DAYS = 36_500;

    @Spec
    private CommandSpec spec = CommandSpec.create();

    @Option(
            names = "--config",
            required = true,
            paramLabel = "FILE",
            description = "Configuration of any node of the cluster (HOCON), for the cluster's name and members.")
    private Path file = Path.of("");

    @Option(
            names = "--dir",
            paramLabel = "DIR",
            defaultValue = "certs",
            description = "Directory of the authority: ca.pem and ca.key (default: ${DEFAULT-VALUE}).")
    private Path directory = Path.of("");

    @Option(names = "--out", paramLabel = "DIR", description = "Directory for the new certificates (default: --dir).")
    private @Nullable Path out;

    @Option(
            names = "--member",
            paramLabel = "ID[=HOST,...]",
            description = "A member, and further names or addresses at which clients reach its Redis and admin ports."
                    + " Loopback and its address in the file are always included. Repeatable.")
    private List<String> members = new ArrayList<>();

    @Option(
            names = "--client",
            paramLabel = "NAME:ROLE",
            description = "A client, with the role read, write or operate. Repeatable.")
    private List<String> clients = new ArrayList<>();

    @Option(
            names = "--days",
            paramLabel = "N",
            defaultValue = "365",
            description = "Validity of the certificates (default: ${DEFAULT-VALUE}).")
    private int days;

    @Option(
            names = "--authority-days",
            paramLabel = "N",
            defaultValue = "3650",
            description = "Validity of a new authority (default: ${DEFAULT-VALUE}).")
    private int authorityDays;

    @Override
    public Integer call() throws IOException {
        Given.requireWithin("--days", days, 1, MAX_DAYS);
        Given.requireWithin("--authority-days", authorityDays, 1, MAX_DAYS);
        ClusterConfig cluster = NodeFile.load(file).cluster();
        CertificateFiles files = new CertificateFiles(directory, out == null ? directory : out);
        if (files.hasAuthority()) {
            Given.warnOfNoEffect(spec, "on the authority that " + directory + " already has", "--authority-days");
        }
        try {
            List<Request> requests =
                    requests(cluster, !files.hasAuthority() || (members.isEmpty() && clients.isEmpty()));
            print(files, requests, files.issue(requests, Duration.ofDays(days), Duration.ofDays(authorityDays)));
            return ExitCode.OK;
        } catch (IllegalArgumentException e) {
            throw new UserError(e.getMessage(), e);
        }
    }

    /** @param isForAll whether to include the members of the file and the client admin */
    private List<Request> requests(ClusterConfig cluster, boolean isForAll) {
        Map<Integer, List<String>> hosts = new LinkedHashMap<>();
        if (isForAll) {
            cluster.initialMembers().all().forEach(member -> hosts.put(member.id(), hostsOf(member)));
        }
        for (String member : members) {
            Matcher parts = MEMBER.matcher(member);
            if (!parts.matches() || Long.parseLong(parts.group(1)) > Integer.MAX_VALUE) {
                throw new UserError("--member is an id, such as 4 or 4=db4.example.com,10.0.0.4, not " + member);
            }
            hosts.computeIfAbsent(
                            Integer.valueOf(parts.group(1)),
                            id -> hostsOf(cluster.initialMembers().find(id)))
                    .addAll(
                            parts.group(2) == null
                                    ? List.of()
                                    : List.of(parts.group(2).split(",", -1)));
        }
        List<Request> requests = new ArrayList<>();
        hosts.forEach((id, names) -> requests.add(new Request(new CertificateName.Member(cluster.name(), id), names)));
        List<String> named = new ArrayList<>(clients);
        if (isForAll && clients.stream().noneMatch(client -> client.startsWith("admin:"))) {
            named.addFirst("admin:operate");
        }
        named.forEach(client ->
                requests.add(new Request(new CertificateName.Client(cluster.name(), identity(client)), List.of())));
        return requests;
    }

    private static List<String> hostsOf(@Nullable Member member) {
        List<String> hosts = new ArrayList<>();
        if (member != null) {
            hosts.add(member.address().substring(0, member.address().lastIndexOf(':')));
        }
        return hosts;
    }

    private static Identity identity(String client) {
        Matcher parts = CLIENT.matcher(client);
        if (!parts.matches()) {
            throw new UserError("--client is NAME:read, NAME:write or NAME:operate, with a name of up to 64 letters,"
                    + " digits and ._@-, not " + client);
        }
        if (parts.group(1).matches("member-\\d+|ca")) {
            throw new UserError("the name " + parts.group(1) + " is reserved; give the client another");
        }
        return new Identity(parts.group(1), Identity.Role.valueOf(parts.group(2).toUpperCase(Locale.ROOT)));
    }

    private void print(CertificateFiles files, List<Request> requests, List<CertificateFiles.Written> written) {
        PrintWriter text = spec.commandLine().getOut();
        Table table = new Table("certificate", "key", "expires", "for");
        for (CertificateFiles.Written one : written) {
            table.row(
                    one.certificate(),
                    one.key(),
                    one.expiry().atOffset(ZoneOffset.UTC).toLocalDate(),
                    one.holder() + (one.hosts().isEmpty() ? "" : " at " + String.join(", ", one.hosts())));
        }
        text.print(table);
        for (Request request : requests) {
            CertificateName holder = request.holder();
            text.println("\n# For " + holder
                    + (holder instanceof CertificateName.Member
                            ? ", in its configuration file:"
                            : ", as the text of AeronConfig.of:"));
            text.print(files.settings(holder, "require"));
            if (holder instanceof CertificateName.Client) {
                text.println("# As options of balsa, curl, and redis-cli --tls: " + files.options(holder));
            }
        }
        text.println("\nA cluster that runs without TLS needs mode = prefer on all nodes first. No node needs "
                + files.authorityKey() + "; keep it elsewhere, because it can issue any certificate.");
        text.flush();
    }
}
