<?xml version="1.0" encoding="UTF-8"?>
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.balsa" level="${BALSA_LOG_LEVEL:-WARN}"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
