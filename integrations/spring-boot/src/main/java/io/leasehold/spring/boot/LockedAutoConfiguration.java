package io.leasehold.spring.boot;

import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.context.annotation.Bean;

/** Intercepts {@link Locked} methods even without endpoints, so that none runs without its lock. */
@AutoConfiguration
public final class LockedAutoConfiguration {
  @Bean
  static LockedPostProcessor lockedPostProcessor(ConfigurableListableBeanFactory beans) {
    return new LockedPostProcessor(
        new LockedInterceptor(
            beans.getBeanProvider(LeaseLocks.class), beans::resolveEmbeddedValue));
  }
}
