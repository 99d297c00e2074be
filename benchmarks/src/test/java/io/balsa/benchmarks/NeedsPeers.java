package io.balsa.benchmarks;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.condition.EnabledIf;

/** A test that uses SOFAJRaft, Ratis or MicroRaft. {@code .ci/run} fails if it is skipped. */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@EnabledIf(value = "io.balsa.benchmarks.command.Peers#areAllBuilt", disabledReason = "needs -Dpeers or -Pci")
public @interface NeedsPeers {}
