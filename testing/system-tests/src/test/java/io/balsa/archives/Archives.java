package io.balsa.archives;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.balsa.archives.Examination.Question;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/** Examines every archive of a directory, and prints a table. The arguments are that directory and an empty one to work in. */
final class Archives {
    /** A cluster mostly waits for its elections. */
    private static final int CLUSTERS_AT_ONCE = 3;

    private static final int TIMEOUT_MINUTES = 20;

    private final List<Archive> archives = new ArrayList<>();
    private final List<Examination> examinations = new ArrayList<>();
    private final List<String> problems = new ArrayList<>();

    private Archives() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        Path work = Path.of(args[1]);
        PrintStream out = System.out;
        PrintStream log = new PrintStream(work.resolve("log").toFile(), UTF_8);
        System.setOut(log);
        System.setErr(log);

        Archives check = new Archives();
        check.unpack(Path.of(args[0]), work);
        check.examine();
        check.print(out);
        if (!check.problems.isEmpty()) {
            out.println("archives: FAILED; the log and the data are in " + work);
        }
        System.exit(check.problems.isEmpty() ? 0 : 1);
    }

    /** The clusters in each known archive. */
    private static List<Dataset> datasetsOf(Archive archive) throws IOException {
        return switch (archive.name()) {
            case "journal-90da480" -> List.of(RedisData.ofFirstRelease(archive));
            case "data-714a34a" -> List.of(new RedisData(archive, ""));
            case "data-115e464" -> List.of(new RedisData(archive, "redis"), new WalletData(archive));
            case "data-7013d08" ->
                List.of(new AuctionData(archive, Dataset.Kind.NODE), new AuctionData(archive, Dataset.Kind.HOST));
            case "data-d0ed655" -> List.of(new StockData(archive));
            case "data-3c59609" -> List.of(new JobsData(archive));
            case "data-4959cbd" ->
                List.of(new PromotedSiteData(archive), new LearnerData(archive), new RaisedData(archive));
            case "data-c6eab04" -> QuotaData.allOf(archive);
            case "data-9f6443b" -> LockersData.allOf(archive);
            case "data-0f8411f" -> ExchangeData.allOf(archive);
            case "data-79c29f5" -> List.of(new CardsData(archive));
            case "tally-79c29f5" ->
                List.of(new TallyData(archive, Dataset.Kind.NODE), new TallyData(archive, Dataset.Kind.HOST));
            default ->
                throw new IOException("this archive is unknown; write a Dataset from its README, and add it to "
                        + Archives.class.getName());
        };
    }

    private void unpack(Path directory, Path work) {
        try (Stream<Path> files = Files.list(directory)) {
            Path second = Files.createDirectory(work.resolve("one-down"));
            for (Path file : files.sorted().toList()) {
                try {
                    Archive archive = Archive.unpack(file, work);
                    List<Dataset> originals = datasetsOf(archive);
                    List<Dataset> copies = datasetsOf(Archive.unpack(file, second));
                    for (int i = 0; i < originals.size(); i++) {
                        examinations.add(new Examination(originals.get(i), copies.get(i)));
                    }
                    archives.add(archive);
                } catch (IOException e) {
                    problems.add(file.getFileName() + ": " + e.getMessage());
                }
            }
        } catch (IOException e) {
            problems.add("cannot list the archives: " + e);
        }
        if (examinations.isEmpty()) {
            problems.add("there is no known archive in " + directory);
        }
    }

    private void examine() throws InterruptedException {
        ExecutorService threads = Executors.newFixedThreadPool(CLUSTERS_AT_ONCE);
        examinations.forEach(threads::execute);
        threads.shutdown();
        if (!threads.awaitTermination(TIMEOUT_MINUTES, TimeUnit.MINUTES)) {
            problems.add("the check has not ended within " + TIMEOUT_MINUTES + " minutes");
        }
        examinations.forEach(examination -> examination.problem().ifPresent(problems::add));
        // A failed examination leaves files unread.
        if (problems.isEmpty()) {
            for (Archive archive : archives) {
                archive.unusedFiles().forEach(file -> problems.add(archive.name() + ": nothing checks " + file));
            }
        }
    }

    private void print(PrintStream out) {
        out.println(row("archive", Question::title));
        examinations.forEach(examination -> out.println(row(examination.name(), examination::verdict)));
        problems.forEach(out::println);
    }

    private static String row(String name, Function<Question, String> cell) {
        StringBuilder row = new StringBuilder("%-24s".formatted(name));
        for (Question question : Question.values()) {
            row.append("%-13s".formatted(cell.apply(question)));
        }
        return row.toString().strip();
    }
}
