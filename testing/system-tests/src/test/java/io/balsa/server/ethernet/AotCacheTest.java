package io.balsa.server.ethernet;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.balsa.harness.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.spi.ToolProvider;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** The scripts that can start a JVM with an AOT cache. Their jar is a small program, which is trained in a second. */
@Tag("thorough")
class AotCacheTest {
    /** Calls from interpreted to compiled code pass an adapter, which moves a double with the processor's best instructions. */
    private static final String PROGRAM = """
        package io.balsa.server.cli;

        import java.lang.instrument.*;
        import java.nio.file.*;
        import java.util.*;

        public class BalsaCommand {
            public static void main(String[] args) throws Exception {
                if (args[0].equals("train")) {
                    var command = new ArrayList<>(List.of("/opt/jdk/bin/java", "@/opt/balsa/jvm.args", "-XX:AOTCacheOutput=" + args[1]));
                    command.addAll(List.of("-cp", System.getProperty("java.class.path"), BalsaCommand.class.getName(), "node"));
                    System.exit(new ProcessBuilder(command).inheritIO().start().waitFor());
                }
                for (int i = 0; i < 100_000; i++) {
                    half(i);
                }
                boolean isMapped = Files.readString(Path.of("/proc/self/maps")).contains(".aot");
                System.out.println(isMapped ? "CODE code with a cache" : "CODE code without a cache");
            }

            static double half(double number) {
                return number / 2;
            }
        }

        class Agent implements ClassFileTransformer {
            public static void premain(String options, Instrumentation instrumentation) {
                instrumentation.addTransformer(new Agent());
            }

            public byte[] transform(ClassLoader loader, String name, Class<?> old, java.security.ProtectionDomain domain, byte[] bytes) {
                if ("io/balsa/server/cli/BalsaCommand".equals(name)) {
                    System.out.println("the agent sees Main");
                }
                return null;
            }
        }
        """;

    private static final String CACHED = "old code with a cache";
    private static final String UNCACHED = "old code without a cache";
    private static final String AGENT = "-javaagent:/opt/agent.jar";
    private static final String FIND = "find /opt/balsa /opt/checkout /opt/my-service -name ";

    enum Script {
        STARTER(
                "/opt/my-service/my-service.jar",
                "install -t /opt/my-service $root/examples/starter/deploy/service.sh\n"
                        + "/opt/my-service/service.sh install $jars/old.jar",
                "/opt/my-service/service.sh train",
                "/opt/my-service/service.sh run"),
        TARBALL(
                "/opt/balsa/lib/server/server.jar",
                "install -D $jars/old.jar $jar",
                "/opt/balsa/bin/balsa train /opt/balsa/lib/balsa.aot",
                "/opt/balsa/bin/balsa node"),
        CHECKOUT(
                "/opt/checkout/tools/distribution/target/balsa.jar",
                "(cd $root; cp -r --parents balsa tools/distribution/src/main /opt/checkout)\n"
                        + "ln -s /opt/balsa/jvm.args /opt/checkout; install -D $jars/old.jar $jar",
                "/opt/checkout/balsa train /opt/checkout/tools/distribution/target/balsa.aot",
                "/opt/checkout/balsa node");

        private final String jar;
        private final String install;
        private final String train;
        private final String run;

        Script(String jar, String install, String train, String run) {
            this.jar = jar;
            this.install = install;
            this.train = train;
            this.run = run;
        }
    }

    @TempDir
    private static Path jars;

    private Machines machines;

    /** Two jars of the same size. */
    @BeforeAll
    static void buildTheJars() throws IOException {
        Machines.assumePossible();
        Path manifest = Files.writeString(
                jars.resolve("manifest"),
                "Main-Class: io.balsa.server.cli.BalsaCommand\nPremain-Class: io.balsa.server.cli.Agent\n");
        for (String code : new String[] {"old", "new"}) {
            Path source = Files.writeString(jars.resolve("BalsaCommand.java"), PROGRAM.replace("CODE", code));
            tool("javac", "-proc:none", "-cp", jars.toString(), "-d", jars.toString(), source.toString());
            tool("jar", "c0fm", jars + "/" + code + ".jar", manifest.toString(), "-C", jars.toString(), "io");
        }
        assertThat(jars.resolve("new.jar")).hasSize(Files.size(jars.resolve("old.jar")));
    }

    private static void tool(String name, String... arguments) {
        assertThat(ToolProvider.findFirst(name).orElseThrow().run(System.out, System.err, arguments))
                .isZero();
    }

    @BeforeEach
    void boot(@TempDir Path folder) {
        machines = new Machines(folder);
        machines.boot(1);
        on("root='%s' jars='%s' JAVA_HOME=/opt/jdk BALSA_JAVA_OPTS=\n".formatted(ManualPage.ROOT, jars) + """
            cp -r $root/tools/distribution/src/main/tarball /opt/balsa
            chmod +x /opt/balsa/bin/balsa
            mkdir /opt/checkout /opt/my-service
            cp $root/jvm.args /opt/balsa
            cp $jars/old.jar /opt/agent.jar
            """);
    }

    @ParameterizedTest
    @EnumSource
    void thereIsNoCacheByDefault(Script script) {
        install(script);

        assertThat(on(script.run)).contains(UNCACHED);
        assertThat(on(FIND + "'*.aot*'")).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void aCacheWorksOnAProcessorWithoutAvx(Script script) {
        Program.assumeInstalled("qemu-x86_64");
        assumeTrue(System.getProperty("os.arch").equals("amd64"), "emulates an older x86 processor");
        on("echo -Xbatch >> /opt/balsa/jvm.args"); // the program waits for its compiled code
        train(script);
        on("""
            JAVA_HOME=/opt/emulated
            mkdir -p $JAVA_HOME/bin
            cp /opt/jdk/release $JAVA_HOME
            printf '#!/bin/sh\\nexec qemu-x86_64 -cpu Nehalem /opt/jdk/bin/java "$@"' > $JAVA_HOME/bin/java
            chmod +x $JAVA_HOME/bin/java
            ln -sf $JAVA_HOME/bin/java /usr/bin/java
            """);

        assertThat(on("ulimit -c 0; " + script.run)).contains(CACHED);
    }

    @ParameterizedTest
    @EnumSource
    void aChangedOptionWorksAsWithoutACache(Script script) {
        train(script);

        assertThat(on(withOption(script, "-Xshare:off") + script.run + ")")).contains(UNCACHED);
        assertThat(on(withOption(script, AGENT) + script.run + ")")).contains("the agent sees Main", UNCACHED);
        assertThat(on(withOption(script, "-Xmx2g") + script.run + ")")).contains(CACHED);
        for (String variable : new String[] {"JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS"}) {
            assertThat(on(variable + "=-Xshare:off " + script.run)).contains(UNCACHED);
        }
        on("echo -XX:-UseCompressedOops >> /opt/balsa/jvm.args");
        assertThat(on(script.run)).isEqualTo(UNCACHED + "\n");
    }

    @ParameterizedTest
    @EnumSource
    void aTrainingWithAnAgentIsRefused(Script script) {
        install(script);

        assertThat(on("! " + withOption(script, AGENT) + script.train + ")")).contains("with an agent");
    }

    /** Opens a subshell, in which the script has one more option where its users would add it. */
    private static String withOption(Script script, String option) {
        return script == Script.STARTER
                ? "(cp /opt/my-service/service.sh original; trap 'cp original /opt/my-service/service.sh' EXIT\n"
                        + "sed -i 's|-Xmx1g|& " + option + "|' /opt/my-service/service.sh\n"
                : "(BALSA_JAVA_OPTS+=' " + option + "'\n";
    }

    /** The files of a tarball have the same time in every build. */
    @ParameterizedTest
    @EnumSource
    void aCorrectedJarOfTheSameSizeAndTimeRuns(Script script) {
        train(script);

        on("touch -r $jar time; cp $jars/new.jar $jar; touch -r time $jar");

        assertThat(on(script.run)).contains("new code without a cache");
    }

    @ParameterizedTest
    @EnumSource
    void aDamagedCacheIsIgnored(Script script) {
        train(script);

        on("dd if=/dev/zero of=$(" + FIND + "'*.aot') bs=1M seek=1 count=4 conv=notrunc");

        assertThat(on(script.run)).contains(UNCACHED);
    }

    @ParameterizedTest
    @EnumSource
    void aTrainingFailsIfItCannotReplaceTheCache(Script script) {
        train(script);

        on("cache=$(" + FIND + "'*.aot'); mount --bind -o ro ${cache%/*} ${cache%/*}");

        assertThat(on("! " + script.train)).contains("Read-only file system");
    }

    private void install(Script script) {
        on("jar=" + script.jar + "\n" + script.install);
    }

    private void train(Script script) {
        install(script);
        on(script.train);
        assertThat(on(script.run)).contains(CACHED);
    }

    private String on(String commands) {
        return machines.on(1, commands);
    }
}
