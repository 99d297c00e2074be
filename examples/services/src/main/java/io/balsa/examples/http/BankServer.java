package io.balsa.examples.http;

import com.sun.net.httpserver.HttpServer;
import io.balsa.RaftNode;
import io.balsa.admin.ServiceProcess;
import io.balsa.examples.http.Bank.Posting;
import io.balsa.jdbc.JdbcExporter;
import io.balsa.journal.ChronicleJournal;
import io.balsa.transport.aeron.AeronTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.concurrent.Executors;

/** One of the bank's three equal servers: a node, the HTTP handlers and the exporter. */
final class BankServer {
    private static final String INSERT = "insert into postings values (?, ?, ?, ?, ?)";
    private static final int CONNECTION_BACKLOG = 1024;

    private BankServer() {}

    public static void main(String[] args) {
        run(args, new Bank());
    }

    static void run(String[] args, Bank bank) {
        if (args.length < 2 || args.length > 3 || !args[1].matches("\\d{1,5}")) {
            System.err.println("usage: BankServer CONFIGURATION_FILE HTTP_PORT [JDBC_URL]");
            System.exit(2);
        }
        ServiceProcess.run(Path.of(args[0]), process -> {
            RaftNode node = process.start(RaftNode.builder(process.config())
                    .journal(ChronicleJournal::open)
                    .transport(AeronTransport::open)
                    .stateMachine(bank));
            if (args.length == 3) {
                process.closeOnStop(export(node, args[2]));
            }
            HttpServer http = serve(node, Integer.parseInt(args[1]));
            process.closeOnStop(() -> http.stop(2));
            System.out.println("listening on port " + http.getAddress().getPort());
        });
    }

    static JdbcExporter export(RaftNode node, String url) {
        return JdbcExporter.builder(node, () -> DriverManager.getConnection(url), "postings", Bank.EVENTS::decode)
                .topics(Bank.POSTINGS)
                .onRestore((sql, lost) -> sql.update("delete from postings where log_index >= ?", lost))
                .start((sql, event) -> {
                    if (event instanceof Posting(String key, String account, long cents, long balance)) {
                        sql.update(INSERT, sql.index(), key, account, cents, balance);
                    }
                });
    }

    /** Listens on the loopback address, because this example authenticates no user. */
    private static HttpServer serve(RaftNode node, int port) throws IOException {
        // Beyond 200 idle connections, the JDK's server closes one right after its response, while the caller may be
        // reusing it.
        System.getProperties()
                .putIfAbsent("sun.net.httpserver.maxIdleConnections", Integer.toString(Integer.MAX_VALUE));
        var address = new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
        HttpServer server = HttpServer.create(address, CONNECTION_BACKLOG, "/", new BankHandler(node));
        server.setExecutor(Executors.newVirtualThreadPerTaskExecutor());
        server.start();
        return server;
    }
}
