package io.leasehold.server.process;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.filter.Filter;
import ch.qos.logback.core.spi.FilterReply;
import io.grpc.netty.shaded.io.netty.channel.ChannelInitializer;
import io.grpc.netty.shaded.io.netty.util.IllegalReferenceCountException;
import io.leasehold.server.config.LogSettings;
import java.util.regex.Pattern;
import net.logstash.logback.encoder.LogstashEncoder;
import net.logstash.logback.fieldnames.LogstashCommonFieldNames;
import org.slf4j.LoggerFactory;
import org.slf4j.bridge.SLF4JBridgeHandler;

/**
 * Configures logging to standard error, in human- or machine-readable format. Called once, by main.
 */
public final class Logging {
  private static final String TEXT_LINE =
      "%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level %logger{0} %msg%n";

  private Logging() {}

  /** Replaces the configuration of this JVM's logging. */
  public static void configure(LogSettings settings) {
    configure(settings.level(), settings.format());
  }

  /** Replaces the configuration of this JVM's logging with a fixed level and format. */
  public static void configure(String level, LogSettings.Format format) {
    LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
    context.reset();
    Level own = Level.toLevel(level, Level.INFO);
    Logger root = context.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
    ConsoleAppender<ILoggingEvent> console = console(context, format, true);
    console.addFilter(new WithoutLateConnections());
    root.addAppender(console);
    root.setLevel(own);
    if (own.isGreaterOrEqual(Level.INFO)) {
      quietenLibraries(context, format);
    }
    SLF4JBridgeHandler.removeHandlersForRootLogger();
    SLF4JBridgeHandler.install();
  }

  /*
   * The Raft library is verbose at info and warn, and logs each failed connection as an error. Its
   * errors matter, but their stack traces do not: the member logs fatal errors itself.
   */
  private static void quietenLibraries(LoggerContext context, LogSettings.Format format) {
    Logger raft = context.getLogger("com.alipay.sofa");
    raft.setLevel(Level.ERROR);
    raft.setAdditive(false);
    ConsoleAppender<ILoggingEvent> raftConsole = console(context, format, false);
    raftConsole.addFilter(new WithoutUnreachableMembers());
    raft.addAppender(raftConsole);
    // An error each half second for each member that is down.
    context.getLogger("com.alipay.sofa.jraft.rpc").setLevel(Level.OFF);
    context.getLogger("com.alipay.sofa.jraft.core.Replicator").setLevel(Level.OFF);
    context.getLogger("com.alipay.sofa.jraft.core.ReplicatorGroupImpl").setLevel(Level.OFF);
    context.getLogger("io.grpc").setLevel(Level.WARN);
    // Stack traces, dozens a second, for each member whose name is unknown while its container is
    // gone.
    context.getLogger("io.grpc.internal.ManagedChannelImpl").setLevel(Level.ERROR);
    context.getLogger("io.netty").setLevel(Level.WARN);
  }

  /**
   * Drops Netty's warning about a connection that arrives while its port closes. grpc-java releases
   * the port's resources before it refuses connections; Netty closes this one.
   */
  private static final class WithoutLateConnections extends Filter<ILoggingEvent> {
    @Override
    public FilterReply decide(ILoggingEvent event) {
      IThrowableProxy cause = event.getThrowableProxy();
      return cause != null
              && event.getLoggerName().equals(ChannelInitializer.class.getName())
              && cause.getClassName().equals(IllegalReferenceCountException.class.getName())
          ? FilterReply.DENY
          : FilterReply.NEUTRAL;
    }
  }

  /** Drops JRaft's errors about a member that is down or has not started yet; it retries. */
  private static final class WithoutUnreachableMembers extends Filter<ILoggingEvent> {
    private static final Pattern NOT_CONNECTED =
        Pattern.compile(
            "start the (learner )?replicator failed|Fail to add a (learner )?replicator");

    @Override
    public FilterReply decide(ILoggingEvent event) {
      return NOT_CONNECTED.matcher(String.valueOf(event.getMessage())).find()
          ? FilterReply.DENY
          : FilterReply.NEUTRAL;
    }
  }

  private static ConsoleAppender<ILoggingEvent> console(
      LoggerContext context, LogSettings.Format format, boolean withStackTraces) {
    ConsoleAppender<ILoggingEvent> console = new ConsoleAppender<>();
    console.setContext(context);
    console.setTarget("System.err");
    console.setEncoder(encoder(context, format, withStackTraces));
    console.start();
    return console;
  }

  private static Encoder<ILoggingEvent> encoder(
      LoggerContext context, LogSettings.Format format, boolean withStackTraces) {
    if (format == LogSettings.Format.JSON) {
      LogstashEncoder encoder = new LogstashEncoder();
      encoder.setContext(context);
      if (!withStackTraces) {
        encoder.getFieldNames().setStackTrace(LogstashCommonFieldNames.IGNORE_FIELD_INDICATOR);
      }
      encoder.start();
      return encoder;
    }
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(context);
    encoder.setPattern(TEXT_LINE + (withStackTraces ? "%ex{full}" : "%nopex"));
    encoder.start();
    return encoder;
  }
}
