<!-- A template for your own project. Copy it, and put Balsa's jvm.args next to it: see docs/develop/embedding.md#starting-your-own-project. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>org.example</groupId>
  <artifactId>my-service</artifactId>
  <version>1.0</version>

  <properties>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <maven.compiler.release>25</maven.compiler.release>
    <balsa.version>0.11.0</balsa.version>
    <main.class>CounterNode</main.class>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency><groupId>io.balsa</groupId><artifactId>balsa-bom</artifactId><version>${balsa.version}</version><type>pom</type><scope>import</scope></dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- A client-only application does not need the journal. -->
    <dependency><groupId>io.balsa</groupId><artifactId>balsa-journal</artifactId></dependency>
    <dependency><groupId>io.balsa</groupId><artifactId>balsa-transport-aeron</artifactId></dependency>

    <!-- The typed layer, with its binary codec. For JSON (Protocol.of), also add tools.jackson.core:jackson-databind. -->
    <dependency><groupId>io.balsa</groupId><artifactId>balsa-typed</artifactId></dependency>

    <!-- ServiceProcess, and the admin port: /livez, /readyz, and /metrics for Prometheus. -->
    <dependency><groupId>io.balsa</groupId><artifactId>balsa-admin</artifactId></dependency>

    <!-- JdbcExporter, which stores events in a SQL database. Add your database's driver to use it. -->
    <dependency><groupId>io.balsa</groupId><artifactId>balsa-jdbc</artifactId></dependency>

    <!-- Balsa logs through System.Logger. These send it to Logback, which src/main/resources/logback.xml configures. -->
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-jdk-platform-logging</artifactId><version>2.0.20</version><scope>runtime</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><version>1.6.10</version><scope>runtime</scope></dependency>

    <!-- For testing your state machine under simulated faults. -->
    <dependency><groupId>io.balsa</groupId><artifactId>balsa-simulator</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>6.1.3</version><scope>test</scope></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>3.27.7</version><scope>test</scope></dependency>
  </dependencies>

  <build>
    <finalName>${project.artifactId}</finalName>
    <plugins>
      <plugin>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions><execution><goals><goal>enforce</goal></goals></execution></executions>
        <configuration>
          <rules>
            <requireJavaVersion><version>[25,)</version></requireJavaVersion>
            <requireMavenVersion><version>[3.10,)</version></requireMavenVersion>
          </rules>
        </configuration>
      </plugin>
      <plugin>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration><argLine>@${project.basedir}/jvm.args</argLine></configuration>
      </plugin>
      <plugin>
        <artifactId>maven-resources-plugin</artifactId>
        <version>3.5.0</version>
      </plugin>
      <plugin> <!-- without forceCreation, a second build would shade the shaded jar -->
        <artifactId>maven-jar-plugin</artifactId>
        <version>3.5.1</version>
        <configuration><forceCreation>true</forceCreation></configuration>
      </plugin>
      <plugin> <!-- mvn -q package writes the executable target/my-service.jar: see docs/deploying.md -->
        <artifactId>maven-shade-plugin</artifactId>
        <version>3.6.2</version>
        <executions><execution><goals><goal>shade</goal></goals></execution></executions>
        <configuration>
          <createDependencyReducedPom>false</createDependencyReducedPom>
          <filters>
            <!-- aeron-all has a second copy of Agrona. -->
            <filter><artifact>io.aeron:aeron-all</artifact><excludes><exclude>org/agrona/**</exclude></excludes></filter>
            <filter> <!-- signatures and module descriptors do not apply to a merged jar -->
              <artifact>*:*</artifact>
              <excludes>
                <exclude>META-INF/*.SF</exclude><exclude>META-INF/*.RSA</exclude><exclude>META-INF/*.DSA</exclude><exclude>META-INF/*.EC</exclude>
                <exclude>META-INF/SIG-*</exclude><exclude>**/module-info.class</exclude>
              </excludes>
            </filter>
          </filters>
          <transformers>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ManifestResourceTransformer">
              <mainClass>${main.class}</mainClass>
              <manifestEntries>
                <Add-Opens>java.base/jdk.internal.misc java.base/sun.nio.ch java.base/java.lang java.base/java.lang.reflect java.base/java.io java.base/java.nio java.base/java.util</Add-Opens>
                <Add-Exports>java.base/jdk.internal.ref java.base/jdk.internal.util</Add-Exports>
                <Enable-Native-Access>ALL-UNNAMED</Enable-Native-Access>
                <Multi-Release>true</Multi-Release>
              </manifestEntries>
            </transformer>
            <transformer implementation="org.apache.maven.plugins.shade.resource.ServicesResourceTransformer"/>
            <transformer implementation="org.apache.maven.plugins.shade.resource.AppendingTransformer"><resource>reference.conf</resource></transformer>
          </transformers>
        </configuration>
      </plugin>
      <plugin> <!-- mvn -q compile exec:exec -Drun="MAIN_CLASS ARGUMENTS" -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <configuration>
          <executable>${java.home}/bin/java</executable>
          <commandlineArgs>@jvm.args -cp %classpath ${run}</commandlineArgs>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
