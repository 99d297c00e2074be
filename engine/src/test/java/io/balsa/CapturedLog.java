package io.balsa;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.logging.Handler;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.logging.SimpleFormatter;

/** What a logger of {@code java.util.logging} and its children write, until this is closed. */
public final class CapturedLog extends Handler implements AutoCloseable {
    private final List<String> lines = new CopyOnWriteArrayList<>();
    private final List<LogRecord> withStacks = new CopyOnWriteArrayList<>();
    private final Logger logger;

    public CapturedLog(String name) {
        logger = Logger.getLogger(name);
        logger.addHandler(this);
    }

    public List<String> containing(String text) {
        return lines.stream().filter(line -> line.contains(text)).toList();
    }

    /** The methods in the stack traces of the lines that contain the text. */
    public List<String> methodsThrownWith(String text) {
        return withStacks.stream()
                .filter(record -> record.getMessage().contains(text))
                .flatMap(record -> Arrays.stream(record.getThrown().getStackTrace()))
                .map(StackTraceElement::getMethodName)
                .toList();
    }

    @Override
    public void publish(LogRecord record) {
        if (record.getThrown() != null) {
            withStacks.add(record);
        }
        lines.add(new SimpleFormatter().formatMessage(record));
    }

    @Override
    public void flush() {}

    @Override
    public void close() {
        logger.removeHandler(this);
    }
}
