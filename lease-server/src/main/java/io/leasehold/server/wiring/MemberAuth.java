package io.leasehold.server.wiring;

import io.grpc.BindableService;
import io.leasehold.raft.Environment;
import io.leasehold.raft.ReplicatedState;
import io.leasehold.server.auth.AccessChecker;
import io.leasehold.server.auth.AuditLog;
import io.leasehold.server.auth.AuthDryRun;
import io.leasehold.server.auth.Authenticator;
import io.leasehold.server.auth.DryRunDenialLog;
import io.leasehold.server.auth.KeyFileException;
import io.leasehold.server.auth.KeyViewExecutor;
import io.leasehold.server.auth.RenewalAuthorizer;
import io.leasehold.server.auth.Tokens;
import io.leasehold.server.auth.UserLimiter;
import io.leasehold.server.auth.UserServices;
import io.leasehold.server.call.ResponseHeaders;
import io.leasehold.server.call.ServerEventLoops;
import io.leasehold.server.config.AuthSettings;
import io.leasehold.server.guard.AccessInterceptor;
import io.leasehold.server.guard.WatcherLimitInterceptor;
import io.leasehold.server.keys.KeyReads;
import io.leasehold.server.route.RequestRouter;
import io.leasehold.server.watch.WatchAccess;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Assembles a member's authentication, permission checks and audit log. */
final class MemberAuth implements AutoCloseable {
  /** Reload interval for a token issuer's keys, which may be rotated. */
  private static final long KEYS_REFRESH_SECONDS = 5;

  /** Maximum queued password checks; each takes tens of milliseconds. */
  private static final int PASSWORDS_MAX = 1024;

  private final Tokens tokens;
  private final @Nullable AuditLog audit;
  private final ExecutorService passwordThreads;
  private final Authenticator callers;
  private final AccessChecker access;
  private final RenewalAuthorizer renewals;
  private final WatchAccess watches;
  private final AccessInterceptor interceptor;
  private final WatcherLimitInterceptor watcherLimit;
  private final List<BindableService> services;

  /**
   * @throws StartException if a file that the settings name cannot be used
   */
  MemberAuth(
      AuthSettings settings,
      Environment environment,
      ReplicatedState state,
      RequestRouter router,
      KeyReads keyReads,
      ResponseHeaders headers,
      ServerEventLoops loops,
      MeterRegistry registry)
      throws StartException {
    try {
      this.tokens = Tokens.of(settings.tokens(), environment.wallClock());
    } catch (KeyFileException e) {
      throw new StartException("--auth-token: " + e.getMessage());
    }
    this.audit = auditLog(settings, environment);
    count(registry, "written", AuditLog::written);
    count(registry, "dropped", AuditLog::dropped);
    int threads = Math.max(1, Runtime.getRuntime().availableProcessors() / 2);
    this.passwordThreads =
        new ThreadPoolExecutor(
            threads,
            threads,
            0,
            TimeUnit.SECONDS,
            new ArrayBlockingQueue<>(PASSWORDS_MAX),
            ServerThreads.named("passwords"));
    this.callers =
        new Authenticator(
            state::auth,
            tokens,
            new CertificateNames(settings.certificateName()),
            environment.wallClock());
    this.access = new AccessChecker(state::auth, state.leases());
    KeyViewExecutor views = (reader, failed) -> keyReads.check(reader::accept, failed);
    DryRunDenialLog reports = new DryRunDenialLog(registry);
    AuthDryRun reporter = new AuthDryRun(access, reports, views);
    UserLimiter rates = new UserLimiter(environment.clock());
    this.renewals =
        new RenewalAuthorizer(
            access, state.leases(), views, router, reports, audit, environment.clock());
    this.watches = new WatchAccess(access, reporter, rates, audit);
    this.watcherLimit = new WatcherLimitInterceptor(access, rates);
    this.interceptor =
        new AccessInterceptor(callers, access, rates, reporter, audit, router, loops);
    this.services =
        UserServices.of(
            state, router, tokens, settings.bcryptCost(), headers, environment, passwordThreads);
  }

  private static @Nullable AuditLog auditLog(AuthSettings settings, Environment environment)
      throws StartException {
    Path file = settings.auditLog();
    if (file == null) {
      return null;
    }
    try {
      return new AuditLog(
          file,
          settings.auditLogBytesMax(),
          settings.auditLogFilesMax(),
          environment.wallClock(),
          ServerThreads.named("audit-log"));
    } catch (IOException e) {
      throw new StartException("--audit-log " + file + ": cannot be written: " + e);
    }
  }

  private void count(MeterRegistry registry, String result, ToDoubleFunction<AuditLog> lines) {
    FunctionCounter.builder(
            "leasehold.audit.lines",
            this,
            auth -> auth.audit == null ? 0 : lines.applyAsDouble(auth.audit))
        .tag("result", result)
        .description("Audit log lines that were written or dropped.")
        .register(registry);
  }

  /** Starts periodic reloading of externally managed token keys. */
  void start(ScheduledExecutorService timer) {
    var unused =
        timer.scheduleWithFixedDelay(
            tokens::refresh, KEYS_REFRESH_SECONDS, KEYS_REFRESH_SECONDS, TimeUnit.SECONDS);
  }

  Authenticator callers() {
    return callers;
  }

  AccessChecker access() {
    return access;
  }

  RenewalAuthorizer renewals() {
    return renewals;
  }

  WatchAccess watches() {
    return watches;
  }

  AccessInterceptor interceptor() {
    return interceptor;
  }

  WatcherLimitInterceptor watcherLimit() {
    return watcherLimit;
  }

  List<BindableService> services() {
    return services;
  }

  @Override
  public void close() {
    passwordThreads.shutdownNow();
    if (audit != null) {
      audit.close();
    }
  }
}
