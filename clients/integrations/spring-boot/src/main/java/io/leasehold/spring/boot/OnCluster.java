package io.leasehold.spring.boot;

import io.leasehold.client.LeaseClient;
import java.util.List;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.context.annotation.Condition;
import org.springframework.context.annotation.ConditionContext;
import org.springframework.context.annotation.Conditional;
import org.springframework.core.type.AnnotatedTypeMetadata;

/**
 * Enables Spring beans only if the application configures Leasehold endpoints, connection details
 * or a {@link LeaseClient}.
 */
final class OnCluster extends AnyNestedCondition {
  OnCluster() {
    super(ConfigurationPhase.REGISTER_BEAN);
  }

  /** By properties. */
  @Conditional(OnEndpoints.class)
  static final class ByEndpoints {}

  /** Matches connection details from a test container or an application bean. */
  @ConditionalOnBean(LeaseholdConnectionDetails.class)
  static final class ByConnectionDetails {}

  /** By a client of its own. */
  @ConditionalOnBean(LeaseClient.class)
  static final class ByClient {}

  /** Matches when the list of endpoints is not empty, in one line or in several. */
  static final class OnEndpoints implements Condition {
    @Override
    public boolean matches(ConditionContext context, AnnotatedTypeMetadata metadata) {
      return !Binder.get(context.getEnvironment())
          .bind("leasehold.endpoints", Bindable.listOf(String.class))
          .orElseGet(List::of)
          .isEmpty();
    }
  }
}
