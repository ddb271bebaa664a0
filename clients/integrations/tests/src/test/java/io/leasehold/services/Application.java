package io.leasehold.services;

import io.leasehold.client.LeaseClient;
import io.leasehold.spring.boot.LeaseLocks;
import java.util.concurrent.CompletableFuture;
import net.javacrumbs.shedlock.spring.annotation.EnableSchedulerLock;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Bean;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.web.reactive.function.server.RouterFunction;
import org.springframework.web.reactive.function.server.RouterFunctions;
import org.springframework.web.reactive.function.server.ServerResponse;
import reactor.core.publisher.Mono;

/** Uses the client as a user's application would. */
@SpringBootConfiguration(proxyBeanMethods = false)
@EnableAutoConfiguration
@EnableScheduling
@EnableSchedulerLock(defaultLockAtMostFor = "PT1M")
class Application {
  @Bean
  Jobs jobs(LeaseLocks locks) {
    return new Jobs(locks);
  }

  /** Answers with the fencing token of a lock. */
  @Bean
  RouterFunction<ServerResponse> token(LeaseClient client) {
    return RouterFunctions.route()
        .GET("/token", request -> ServerResponse.ok().body(nextToken(client), String.class))
        .build();
  }

  private static Mono<String> nextToken(LeaseClient client) {
    return Mono.fromFuture(
            () ->
                client.withLockAsync(
                    "web", hold -> CompletableFuture.completedFuture(hold.requireHeld())))
        .map(String::valueOf);
  }
}
