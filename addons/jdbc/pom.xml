<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.balsa</groupId>
    <artifactId>balsa</artifactId>
    <version>0.11.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>balsa-jdbc</artifactId>
  <name>Balsa JDBC</name>
  <description>Exports the events of a state machine to a SQL database, each exactly once.</description>

  <properties>
    <balsa.module.name>io.balsa.jdbc</balsa.module.name>
  </properties>

  <!-- Its tests need real nodes and databases, so they are in testing/system-tests. -->
  <dependencies>
    <dependency>
      <groupId>io.balsa</groupId>
      <artifactId>balsa-engine</artifactId>
    </dependency>
  </dependencies>
</project>
