package io.leasehold.services;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.leasehold.client.Bytes;
import io.leasehold.client.Hold;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockOptions;
import io.leasehold.client.NotAcquiredException;
import io.leasehold.client.Operation;
import io.leasehold.client.UnavailableException;
import io.leasehold.spring.boot.LeaseLocks;
import io.leasehold.spring.boot.LeaseholdAutoConfiguration;
import io.leasehold.spring.boot.LockBusyException;
import io.leasehold.spring.boot.Locked;
import io.leasehold.spring.boot.LockedAutoConfiguration;
import io.leasehold.testkit.LeaseholdCluster;
import io.reactivex.rxjava3.core.Single;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Flow;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.test.context.runner.ApplicationContextRunner;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.scheduling.annotation.Async;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.Scheduled;
import reactor.core.publisher.Mono;

/** Tests the names of {@link Locked} methods, their results, and what they do about a busy lock. */
@Timeout(120)
@Tag("tools")
final class LockedMethodsIT {
  @RegisterExtension static final LeaseholdCluster cluster = LeaseholdCluster.of(1);

  private static final ApplicationContextRunner EMPTY =
      new ApplicationContextRunner()
          .withConfiguration(
              AutoConfigurations.of(
                  LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class));

  @AutoClose
  private final AnnotationConfigApplicationContext context =
      new AnnotationConfigApplicationContext();

  private final AtomicInteger runs = new AtomicInteger();
  private Orders orders;
  private LeaseLocks locks;
  private LeaseClient client;

  /** Identifies an order. */
  public record Order(long id) {}

  /** Runs or returns what it is given. */
  @EnableAsync
  public static class Orders {
    @Locked("order-#{#id}")
    public void ship(Object id, Runnable work) {
      work.run();
    }

    @Locked("#{'${region:eu}-' + #p0.id()}-#{#tag ?: 'none'}")
    public void tag(Order order, String tag, Runnable work) {
      work.run();
    }

    @Locked("#{'sum-' + #id}")
    public void sum(Object id) {}

    @Locked({"account-#{#from}", "account-#{#to}"})
    public void transfer(String from, String to, Runnable work) {
      work.run();
    }

    @Locked(value = "busy", maxWait = "0s")
    public void ifFree(Runnable work) {
      work.run();
    }

    @Locked(value = "busy", maxWait = "0s", skipIfBusy = true)
    public void optional(Runnable work) {
      work.run();
    }

    @Scheduled(fixedDelay = 1000)
    @Locked(value = "busy", maxWait = "0s")
    public void scheduled(Runnable work) {
      work.run();
    }

    @Locked(value = "later", maxWait = "0s")
    public <T> CompletableFuture<T> later(CompletableFuture<T> work) {
      return work;
    }

    @Locked("later")
    public Object anything(Supplier<Object> work) {
      return work.get();
    }

    @Async
    @Locked("later")
    public Future<Long> inBackground(Supplier<Long> work) {
      return CompletableFuture.completedFuture(work.get());
    }
  }

  @BeforeEach
  void start() {
    TestPropertyValues.of(
            "leasehold.endpoints=" + cluster.connectString(),
            "leasehold.locks.prefix=shop-",
            "leasehold.request-timeout=2s")
        .applyTo(context);
    context.register(Orders.class, LeaseholdAutoConfiguration.class, LockedAutoConfiguration.class);
    context.refresh();
    orders = context.getBean(Orders.class);
    locks = context.getBean(LeaseLocks.class);
    client = context.getBean(LeaseClient.class);
  }

  private Runnable isHeld(String name) {
    return () -> assertThat(client.holder("shop-" + name)).as(name).isPresent();
  }

  private Hold occupy(String name) throws InterruptedException {
    return client
        .tryHold("shop-" + name, Duration.ofSeconds(30), Duration.ofMinutes(1))
        .orElseThrow();
  }

  @Test
  void argumentsBecomePartOfTheNameAndStayText() {
    orders.ship(7, isHeld("order-7"));
    orders.ship(new Order(8), isHeld("order-Order[id=8]"));
    orders.tag(new Order(9), null, isHeld("eu-9-none"));
    for (String text : List.of("#{1 + 1}", "${java.home}", "java.lang.Object@1")) {
      orders.ship(text, isHeld("order-" + text));
    }
  }

  @Test
  void aValueThatIdentifiesNothingFailsTheCall() {
    for (Object value :
        Arrays.asList(
            null,
            new Object(),
            orders,
            new byte[1],
            List.of(1, 2),
            Optional.empty(),
            Optional.of(new byte[1]))) {
      assertThatThrownBy(() -> orders.ship(value, runs::incrementAndGet))
          .isInstanceOf(IllegalArgumentException.class)
          .hasMessageContainingAll("Orders.ship", "#id");
      assertThatThrownBy(() -> orders.sum(value)).isInstanceOf(IllegalArgumentException.class);
    }
    assertThat(runs).hasValue(0);
  }

  @Test
  void severalLocksAreTakenInOrderAndEnteredAgain() {
    orders.transfer(
        "b",
        "a",
        () -> {
          long token = locks.fencingToken("account-b");
          assertThat(locks.fencingToken("account-a")).isLessThan(token);
          orders.transfer("b", "c", isHeld("account-c"));
          orders.transfer(
              "b", "b", () -> assertThat(locks.fencingToken("account-b")).isEqualTo(token));
          isHeld("account-b").run();
        });
    assertThat(
            client
                .keys()
                .read(Operation.Read.of(KeyRange.prefix(Bytes.of("shop-account"))))
                .entries())
        .isEmpty();
  }

  /** Takes its name from a property. */
  public static class Named {
    @Locked("${name}")
    public void run(long id) {}
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "order-{id}",
        "'order-' + #id",
        "#id",
        "order#id",
        "order-%d",
        "${id}",
        "#{id}",
        "#{#idd}",
        "#{@orders}",
        "#{#id",
        ""
      })
  void aNameThatLooksLikeAnotherTemplateIsRefusedAtTheStart(String name) {
    assertRefused(EMPTY.withPropertyValues("name=" + name).withBean(Named.class), "@Locked on");
  }

  @ParameterizedTest
  @ValueSource(strings = {"issue#42", "jobs#nightly", "100%", "#{'{id}'}"})
  void otherSignsArePlainText(String name) {
    EMPTY
        .withPropertyValues("name=" + name)
        .withBean(Named.class)
        .run(started -> assertThat(started).hasNotFailed());
  }

  private static void assertRefused(ApplicationContextRunner application, String message) {
    application.run(started -> assertThat(started).getFailure().hasStackTraceContaining(message));
  }

  static class Private {
    @Locked("a")
    @SuppressWarnings("UnusedMethod")
    private void run() {}
  }

  static class Final {
    @Locked("a")
    public final void run() {}
  }

  static class Static {
    @Locked("a")
    public static void run() {}

    public void other() {}
  }

  static class OfRxJava {
    @Locked("a")
    public Single<String> run() {
      return Single.just("");
    }
  }

  static class OfReactor {
    @Locked("a")
    public Mono<String> run() {
      return Mono.just("");
    }
  }

  static class OfMvc {
    @Locked("a")
    public Callable<String> run() {
      return () -> "";
    }
  }

  static class FencedStage {
    @Locked(value = "a", fenced = true)
    public CompletableFuture<String> run() {
      return new CompletableFuture<>();
    }
  }

  @Test
  void aFenceThatWouldNotCoverAStageIsRefusedAtTheStart() {
    assertRefused(EMPTY.withBean(FencedStage.class), "a synchronous or @Async method for fenced");
  }

  static class OfFlow {
    @Locked("a")
    public Flow.Publisher<String> run() {
      return subscriber -> {};
    }
  }

  @ParameterizedTest
  @ValueSource(
      classes = {
        Private.class,
        Final.class,
        Static.class,
        OfRxJava.class,
        OfReactor.class,
        OfFlow.class,
        OfMvc.class
      })
  void aMethodThatCannotBeLockedIsRefusedAtTheStart(Class<?> bean) {
    assertRefused(EMPTY.withBean(bean), "@Locked needs a method that is not");
  }

  @Test
  void aPendingStageKeepsTheLockWhichItsThreadCannotEnterAgain() {
    CompletableFuture<String> work = new CompletableFuture<>();
    CompletableFuture<String> result = orders.later(work);
    isHeld("later").run();
    assertThatThrownBy(() -> orders.later(work)).isInstanceOf(LockBusyException.class);
    work.complete("done");
    assertThat(result.join()).isEqualTo("done");
    assertThat(client.holder("shop-later")).isEmpty();
  }

  @Test
  void aStageOfAnInnerCallKeepsTheLockBeyondTheOuterCall() {
    CompletableFuture<String> work = new CompletableFuture<>();
    orders.anything(
        () -> {
          assertThat(orders.later(work).cancel(true)).isTrue();
          assertThatThrownBy(() -> orders.later(work)).hasMessageContaining("wait for that future");
          return true;
        });
    isHeld("later").run();
    work.completeExceptionally(new IOException());
    await().until(() -> client.holder("shop-later").isEmpty());
  }

  @Test
  @SuppressWarnings("FutureReturnValueIgnored") // The method hides its future in an Object.
  void aStageThatOutlivesItsLockFails() {
    CompletableFuture<String> work = new CompletableFuture<>();
    AtomicReference<Hold> hold = new AtomicReference<>();
    Object result =
        orders.anything(
            () -> {
              hold.set(locks.hold("later"));
              return work;
            });
    assertThat(client.breakLock("shop-later")).isTrue();
    hold.get().atRisk().join();
    work.complete("done");
    assertThatThrownBy(((CompletableFuture<?>) result)::join)
        .hasCauseInstanceOf(LeaseLostException.class);
  }

  @Test
  void otherUnfinishedResultsFailTheCall() {
    for (Object pending : List.of(new FutureTask<>(() -> 1), Single.just(1), Mono.just(1))) {
      assertThatThrownBy(() -> orders.anything(() -> pending))
          .hasMessageContaining("withLockAsync");
      assertThatThrownBy(() -> client.callWithLock("a", hold -> pending))
          .hasMessageContaining("withLockAsync");
    }
    assertThatThrownBy(() -> locks.run("a", hold -> new CompletableFuture<>()))
        .hasMessageContaining("withLockAsync");
  }

  @Test
  void anAsyncMethodRunsUnderItsLock() throws Exception {
    assertThat(orders.inBackground(() -> locks.fencingToken("later")).get()).isPositive();
  }

  @Test
  @ExtendWith(OutputCaptureExtension.class)
  void onlyAScheduledMethodSkipsABusyLockByDefault(CapturedOutput output) throws Exception {
    try (Hold other = occupy("busy")) {
      assertThatThrownBy(() -> orders.ifFree(runs::incrementAndGet))
          .isInstanceOf(LockBusyException.class);
      orders.scheduled(runs::incrementAndGet);
      orders.optional(runs::incrementAndGet);
      assertThat(locks.tryRun("busy", Duration.ofMillis(50), hold -> runs.incrementAndGet()))
          .isFalse();
      other.requireHeld();
    }
    assertThat(runs).hasValue(0);
    assertThat(output).contains("Orders.scheduled is skipped", "Orders.optional is skipped");
  }

  @Test
  void aBusyLockInsideTheWorkIsNotTheCallsOwn() throws Exception {
    LockOptions now = LockOptions.defaults().maxWait(Duration.ZERO);
    try (Hold other = occupy("inner")) {
      assertThatThrownBy(
              () ->
                  locks.tryRun(
                      "outer",
                      Duration.ZERO,
                      hold -> client.callWithLock("shop-inner", now, Hold::key)))
          .isInstanceOf(NotAcquiredException.class);
      other.requireHeld();
    }
  }

  @Test
  void anOutageIsNotReportedAsBusy() {
    orders.ifFree(runs::incrementAndGet);
    cluster.pause(cluster.member(1));
    try {
      assertThatThrownBy(() -> locks.tryRun("busy", Duration.ofMillis(100), hold -> true))
          .isInstanceOf(UnavailableException.class);
      assertThatThrownBy(() -> orders.scheduled(runs::incrementAndGet))
          .isInstanceOf(UnavailableException.class);
    } finally {
      cluster.restore();
    }
    assertThat(runs).hasValue(1);
  }

  @Test
  void withLockTakesAVoidLambdaAndThrowsOnlyWhatItsWorkThrows() throws InterruptedException {
    locks.withLock("plain", hold -> isHeld("plain").run());
    assertThat(locks.<Long, RuntimeException>callWithLock("plain", Hold::requireHeld)).isPositive();
  }
}
