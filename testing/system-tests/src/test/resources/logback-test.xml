<?xml version="1.0" encoding="UTF-8"?>
<!-- As in production, but for Jedis and Lettuce, which log every connection that a node refuses. -->
<configuration>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level %logger{24} - %msg%n</pattern>
    </encoder>
  </appender>
  <appender name="jdk" class="io.balsa.transport.aeron.JdkLogAppender"/>
  <logger name="io.balsa.transport.aeron">
    <appender-ref ref="jdk"/>
  </logger>
  <logger name="io.balsa" level="${BALSA_LOG_LEVEL:-WARN}"/>
  <logger name="redis.clients" level="OFF"/>
  <logger name="io.lettuce" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
