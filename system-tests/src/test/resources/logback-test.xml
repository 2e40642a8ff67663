<!--
  With the test kit on the class path, the server leaves logging to the application. Logback's default would write debug
  lines to standard output, which the tests read from their child processes.
-->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d %-5level %msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.stele" level="INFO"/>
  <logger name="io.stele.client.shaded" level="WARN"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
