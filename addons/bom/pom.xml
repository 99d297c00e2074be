<?xml version="1.0" encoding="UTF-8"?>
<!-- It has no parent, because importing it would then also pin every library that Balsa is built and tested with. BomTest keeps
     its version and its list equal to those of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.balsa</groupId>
  <artifactId>balsa-bom</artifactId>
  <version>0.11.0</version>
  <packaging>pom</packaging>

  <name>Balsa BOM</name>
  <description>One version for all of Balsa's libraries.</description>
  <url>${balsa.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Balsa maintainers</name>
    </developer>
  </developers>
  <scm>
    <connection>scm:git:${balsa.git.url}</connection>
    <developerConnection>scm:git:${balsa.git.url}</developerConnection>
    <url>${balsa.url}</url>
  </scm>

  <properties>
    <!-- As in the root POM. -->
    <balsa.url/>
    <balsa.git.url/>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-engine</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-journal</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-transport-aeron</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-simulator</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-typed</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-admin</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-jdbc</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.balsa</groupId>
        <artifactId>balsa-cli</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
