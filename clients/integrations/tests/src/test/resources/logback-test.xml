<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>%d{HH:mm:ss.SSS} %-5level [%thread] %logger{0} %msg%n%ex{3}</pattern>
    </encoder>
  </appender>
  <!-- The Raft library tells at length of each member that is down, which here is what is wanted. -->
  <logger name="com.alipay.sofa" level="OFF"/>
  <logger name="io.leasehold.spring.boot.Locked" level="INFO"/>
  <root level="WARN">
    <appender-ref ref="out"/>
  </root>
</configuration>
