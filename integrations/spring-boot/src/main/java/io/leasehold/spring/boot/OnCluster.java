package io.leasehold.spring.boot;

import io.leasehold.client.LeaseClient;
import org.springframework.boot.autoconfigure.condition.AnyNestedCondition;
import org.springframework.boot.autoconfigure.condition.ConditionMessage;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.OnPropertyListCondition;
import org.springframework.context.annotation.Conditional;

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

  /** Matches when the list of endpoints is set, in one line or in several. */
  static final class OnEndpoints extends OnPropertyListCondition {
    OnEndpoints() {
      super("leasehold.endpoints", () -> ConditionMessage.forCondition("Leasehold endpoints"));
    }
  }
}
