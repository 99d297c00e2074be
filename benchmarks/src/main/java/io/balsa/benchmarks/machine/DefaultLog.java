package io.balsa.benchmarks.machine;

import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.spi.ConfiguratorRank;
import ch.qos.logback.classic.util.DefaultJoranConfigurator;
import ch.qos.logback.core.joran.spi.JoranException;

/**
 * Logs warnings to standard error in a process that names no Logback file. Logback's own default would write every debug line between the
 * results. {@code BALSA_LOG_LEVEL} sets another level. It ranks below the server's configurator, because the system tests have both.
 */
@ConfiguratorRank(ConfiguratorRank.FALLBACK - 1)
public final class DefaultLog extends DefaultJoranConfigurator {
    private static final String LEVEL = "BALSA_LOG_LEVEL";

    @Override
    public ExecutionStatus configure(LoggerContext logs) {
        if (performMultiStepConfigurationFileSearch(false) != null) {
            return ExecutionStatus.INVOKE_NEXT_IF_ANY;
        }
        if (System.getProperty(LEVEL, System.getenv(LEVEL)) == null) {
            logs.putProperty(LEVEL, "WARN");
        }
        try {
            configureByResource(DefaultLog.class.getResource("/logback-benchmarks.xml"));
        } catch (JoranException e) {
            throw new IllegalStateException("cannot read logback-benchmarks.xml", e);
        }
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }
}
