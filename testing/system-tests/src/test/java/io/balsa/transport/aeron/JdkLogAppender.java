package io.balsa.transport.aeron;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;

/** {@link TlsNetwork} records the JDK's log, which Logback replaces in this module. See {@code logback-test.xml}. */
public final class JdkLogAppender extends AppenderBase<ILoggingEvent> {
    @Override
    protected void append(ILoggingEvent event) {
        for (Handler handler : Logger.getLogger(event.getLoggerName()).getHandlers()) {
            handler.publish(new LogRecord(Level.INFO, event.getFormattedMessage()));
        }
    }
}
