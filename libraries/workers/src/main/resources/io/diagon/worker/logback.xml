<!-- For plain workers. The node logs each line. Libraries are silent, because they log the mistakes of users. -->
<configuration>
  <appender name="node" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%msg%n</pattern>
    </encoder>
  </appender>
  <logger name="io.diagon" level="warn"/>
  <root level="off">
    <appender-ref ref="node"/>
  </root>
</configuration>
