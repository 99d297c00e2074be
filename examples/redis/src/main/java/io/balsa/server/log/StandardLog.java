package io.balsa.server.log;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.Locale;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Logs to standard error, for standard output belongs to the commands. {@code BALSA_LOG_LEVEL}, a variable of the environment or a system
 * property, sets the level of Balsa itself. A configurator of the user's counts instead, and so does a Logback file on the class path or named by
 * {@code -Dlogback.configurationFile}.
 *
 * <p>This is no file itself, because Logback takes 150 ms longer to read one in a JVM that has just started.
 */
@ConfiguratorRank(ConfiguratorRank.FALLBACK)
public final class StandardLog extends ContextAwareBase implements Configurator {
    private static final String LEVEL = "BALSA_LOG_LEVEL";
    /** Values of it that leave Balsa at the level of all others. */
    private static final Set<String> AS_OTHERS = Set.of("", "INHERITED", "NULL");

    /** {@code --to-time} accepts a time in this form. */
    private static final String FORMAT = "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{24} - %msg%n";

    private final Predicate<LoggerContext> hasFile;

    /** For Logback. */
    public StandardLog() {
        this(StandardLog::findsFile);
    }

    /** @param hasFile whether there is a file of the user's */
    StandardLog(Predicate<LoggerContext> hasFile) {
        this.hasFile = hasFile;
    }

    private static boolean findsFile(LoggerContext logs) {
        Search search = new Search();
        search.setContext(logs);
        return search.findsFile();
    }

    /** Looks where Logback looks. */
    private static final class Search extends DefaultJoranConfigurator {
        boolean findsFile() {
            return performMultiStepConfigurationFileSearch(false) != null;
        }
    }

    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        if (hasFile.test(logs)) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        logs.getLogger("io.balsa").setLevel(level(System.getProperty(LEVEL, System.getenv(LEVEL))));
        Logger root = logs.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
        root.setLevel(Level.WARN);
        root.addAppender(standardError(logs));
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    static @Nullable Level level(@Nullable String wanted) {
        if (wanted == null) {
            return Level.INFO;
        }
        return AS_OTHERS.contains(wanted.toUpperCase(Locale.ROOT)) ? null : Level.toLevel(wanted);
    }

    private static ConsoleAppender<ILoggingEvent> standardError(LoggerContext logs) {
        PatternLayoutEncoder encoder = new PatternLayoutEncoder();
        encoder.setContext(logs);
        encoder.setPattern(FORMAT);
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(logs);
        appender.setName("stderr");
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }
}
