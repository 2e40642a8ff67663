<!-- The harness prints results; of the libraries' words only warnings are worth a line. -->
<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>
  <appender name="stderr" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%d %-5level %logger{0}: %msg%n</pattern>
    </encoder>
  </appender>
  <!-- Netty, and gRPC's copy of it, warn on a host without a MAC address, which they want only for channel IDs. -->
  <logger name="io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <logger name="io.grpc.netty.shaded.io.netty.util.internal.MacAddressUtil" level="ERROR"/>
  <root level="WARN">
    <appender-ref ref="stderr"/>
  </root>
</configuration>
