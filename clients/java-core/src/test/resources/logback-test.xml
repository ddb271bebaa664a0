<configuration>
  <appender name="recorded" class="io.leasehold.client.RecordedLogs"/>
  <root level="info">
    <appender-ref ref="recorded"/>
  </root>
</configuration>
