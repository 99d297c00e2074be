<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.11.0</version>
  </parent>

  <artifactId>balsa-benchmarks</artifactId>
  <name>Balsa benchmarks</name>
  <description>JMH benchmarks of the parts and of a cluster.</description>

  <properties>
    <balsa.module.name>io.balsa.benchmarks</balsa.module.name>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- Ratis and SOFAJRaft reserve for each of their three nodes as if it were alone. -->
    <balsa.test.heap>2g</balsa.test.heap>
    <!-- The tests measure nothing, so they need not be the only JMH run on the machine. -->
    <balsa.test.flags>-Djmh.ignoreLock=true</balsa.test.flags>
    <jraft.version>1.4.1</jraft.version>
    <ratis.version>3.3.0</ratis.version>
    <microraft.version>0.9</microraft.version>
    <balsa.unbuilt.peers>**/peer/jraft/**,**/peer/ratis/**,**/peer/microraft/**</balsa.unbuilt.peers>
    <balsa.main.class>io.balsa.benchmarks.Main</balsa.main.class>
    <!-- JMH generates sources that javac warns about. -->
    <balsa.warnings.fail>false</balsa.warnings.fail>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-engine</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-journal</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-transport-aeron</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-admin</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-cli</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-api</artifactId>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk-platform-logging</artifactId>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>ch.qos.logback</groupId>
      <artifactId>logback-classic</artifactId>
    </dependency>
    <dependency>
      <groupId>org.openjdk.jmh</groupId>
      <artifactId>jmh-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-typed</artifactId>
    </dependency>
    <dependency>
      <groupId>org.pcollections</groupId>
      <artifactId>pcollections</artifactId>
      <version>${pcollections.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <configuration>
          <excludes>${balsa.unbuilt.peers}</excludes>
          <annotationProcessorPaths combine.children="append">
            <path>
              <groupId>org.openjdk.jmh</groupId>
              <artifactId>jmh-generator-annprocess</artifactId>
              <version>${jmh.version}</version>
            </path>
          </annotationProcessorPaths>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-shade-plugin</artifactId>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- -Pci or -Dpeers: adds the other Raft libraries, which are large downloads. ./balsa bench does that when a command names one. -->
      <id>ci</id>
      <activation>
        <property>
          <name>peers</name>
        </property>
      </activation>
      <properties>
        <balsa.unbuilt.peers>none</balsa.unbuilt.peers>
      </properties>
      <dependencies>
        <dependency>
          <groupId>com.alipay.sofa</groupId>
          <artifactId>jraft-core</artifactId>
          <version>${jraft.version}</version>
          <exclusions>
            <!-- Its Guava has these classes itself. -->
            <exclusion>
              <groupId>com.google.guava</groupId>
              <artifactId>failureaccess</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
        <dependency>
          <groupId>org.apache.ratis</groupId>
          <artifactId>ratis-server</artifactId>
          <version>${ratis.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.ratis</groupId>
          <artifactId>ratis-grpc</artifactId>
          <version>${ratis.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.ratis</groupId>
          <artifactId>ratis-netty</artifactId>
          <version>${ratis.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.ratis</groupId>
          <artifactId>ratis-client</artifactId>
          <version>${ratis.version}</version>
        </dependency>
        <dependency>
          <groupId>org.apache.ratis</groupId>
          <artifactId>ratis-metrics-default</artifactId>
          <version>${ratis.version}</version>
        </dependency>
        <dependency>
          <groupId>io.microraft</groupId>
          <artifactId>microraft</artifactId>
          <version>${microraft.version}</version>
          <exclusions>
            <exclusion>
              <!-- A plugin of its build, declared as if it were needed to run. -->
              <groupId>net.ju-n.maven.plugins</groupId>
              <artifactId>checksum-maven-plugin</artifactId>
            </exclusion>
          </exclusions>
        </dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
