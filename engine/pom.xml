<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.4.0</version>
  </parent>

  <artifactId>balsa-engine</artifactId>
  <name>Balsa engine</name>
  <description>API, configuration, the Raft core and the loop.</description>

  <properties>
    <balsa.module.name>io.balsa.engine</balsa.module.name>
    <balsa.unchecked>BacklogsTest|ClaimsTest|ClientTransportContract|HostileRepliesTest|NodeLimitsTest|NodesTest|OutOfMemoryTest|PolledClientTest|RaftNodeTest|RebornReaderTest|RecordQueueTest|RecordingTransport|SafetyLedger|TransportContract|TransportStage</balsa.unchecked>
    <!-- Many tests wait for elections, so a third process uses the idle time. -->
    <balsa.test.forks>3</balsa.test.forks>
    <!-- The formatter parses with the compiler of the JVM it runs in. -->
    <balsa.test.flags>--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED --add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</balsa.test.flags>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.agrona</groupId>
      <artifactId>agrona</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe</groupId>
      <artifactId>config</artifactId>
    </dependency>
    <dependency>
      <groupId>org.hdrhistogram</groupId>
      <artifactId>HdrHistogram</artifactId>
    </dependency>
    <dependency>
      <!-- For io.balsa.micrometer alone: who exports metrics by Micrometer has it already. -->
      <groupId>io.micrometer</groupId>
      <artifactId>micrometer-core</artifactId>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
    </dependency>
    <dependency>
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.palantir.javaformat</groupId>
      <artifactId>palantir-java-format</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.jetbrains.lincheck</groupId>
      <artifactId>lincheck</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.bouncycastle</groupId>
      <artifactId>bcpkix-jdk18on</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- The XML schema of SBE schemas, which sbe-tool carries but reads only as a file. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>sbe-xsd</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>unpack</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>uk.co.real-logic</groupId>
                  <artifactId>sbe-tool</artifactId>
                  <version>${sbe.version}</version>
                  <includes>fpl/sbe.xsd</includes>
                  <outputDirectory>${project.build.directory}/sbe-xsd</outputDirectory>
                </artifactItem>
              </artifactItems>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>sbe</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>java</goal>
            </goals>
            <configuration>
              <mainClass>uk.co.real_logic.sbe.SbeTool</mainClass>
              <includeProjectDependencies>false</includeProjectDependencies>
              <includePluginDependencies>true</includePluginDependencies>
              <systemProperties>
                <systemProperty>
                  <key>sbe.output.dir</key>
                  <value>${project.build.directory}/sbe</value>
                </systemProperty>
                <systemProperty>
                  <key>sbe.target.language</key>
                  <value>Java</value>
                </systemProperty>
                <systemProperty>
                  <key>sbe.target.namespace</key>
                  <value>io.balsa.codec</value>
                </systemProperty>
                <systemProperty>
                  <key>sbe.validation.xsd</key>
                  <value>${project.build.directory}/sbe-xsd/fpl/sbe.xsd</value>
                </systemProperty>
                <systemProperty>
                  <key>sbe.validation.stop.on.error</key>
                  <value>true</value>
                </systemProperty>
                <systemProperty>
                  <key>sbe.validation.warnings.fatal</key>
                  <value>true</value>
                </systemProperty>
              </systemProperties>
              <arguments>
                <argument>${project.basedir}/src/main/sbe/balsa.xml</argument>
              </arguments>
              <!-- Where the next step puts what it wrote. -->
              <sourceRoot>${project.build.directory}/generated-sources/sbe</sourceRoot>
            </configuration>
          </execution>
          <execution>
            <!-- mvn -q -pl engine validate exec:exec@format; from source, so that it also works on code that does not compile. -->
            <id>format</id>
            <configuration>
              <executable>java</executable>
              <!-- 1 when a source cannot be parsed, which it has said; Maven's stack trace would bury it. -->
              <successCodes>
                <successCode>0</successCode>
                <successCode>1</successCode>
              </successCodes>
              <classpathScope>test</classpathScope>
              <commandlineArgs>${balsa.test.flags} -cp %classpath ${project.basedir}/src/test/java/io/balsa/tidy/Format.java</commandlineArgs>
            </configuration>
          </execution>
        </executions>
        <dependencies>
          <dependency>
            <groupId>uk.co.real-logic</groupId>
            <artifactId>sbe-tool</artifactId>
            <version>${sbe.version}</version>
          </dependency>
        </dependencies>
      </plugin>
      <plugin>
        <!-- Copy only codecs whose text changed, so that an unchanged schema recompiles nothing. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-resources-plugin</artifactId>
        <executions>
          <execution>
            <id>sbe-changed</id>
            <phase>generate-sources</phase>
            <goals>
              <goal>copy-resources</goal>
            </goals>
            <configuration>
              <changeDetection>content</changeDetection>
              <outputDirectory>${project.build.directory}/generated-sources/sbe</outputDirectory>
              <resources>
                <resource>
                  <directory>${project.build.directory}/sbe</directory>
                </resource>
              </resources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Lincheck rewrites classes while it runs: in a JVM of its own, so that other tests run what is shipped. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>lincheck,${balsa.test.excluded}</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>lincheck</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <groups>lincheck</groups>
              <failIfNoSpecifiedTests>false</failIfNoSpecifiedTests>
              <!-- Its agent comes late and appends to the boot class path, which -Xshare would remark upon. -->
              <argLine>@${balsa.jvm.args} ${balsa.test.jvm} -XX:+EnableDynamicAgentLoading -Xshare:off -Xmx${balsa.test.heap}</argLine>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <executions>
          <execution>
            <id>contract-tests</id>
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <excludes>
                <exclude>io/balsa/tidy/**</exclude>
                <exclude>tidy-exceptions.txt</exclude>
              </excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
