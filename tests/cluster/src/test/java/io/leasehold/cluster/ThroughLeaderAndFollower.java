package io.leasehold.cluster;

import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MemberProcess;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;

/** Runs a test of {@link OnSharedCluster} twice: through the leader, and through a follower. */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@TestTemplate
@ExtendWith(ThroughLeaderAndFollower.Roles.class)
@interface ThroughLeaderAndFollower {
  /** Provides one run for each role. */
  final class Roles implements TestTemplateInvocationContextProvider {
    @Override
    public boolean supportsTestTemplate(ExtensionContext context) {
      return true;
    }

    @Override
    public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
        ExtensionContext context) {
      return Stream.of(
          new Role("leader", LoopbackCluster::leader),
          new Role("follower", LoopbackCluster::follower));
    }
  }

  /** Sets the member of one run. */
  record Role(String name, Function<LoopbackCluster, MemberProcess> member)
      implements TestTemplateInvocationContext, BeforeEachCallback {
    @Override
    public String getDisplayName(int index) {
      return name;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public void beforeEach(ExtensionContext context) {
      ((OnSharedCluster) context.getRequiredTestInstance()).member =
          member.apply(OnSharedCluster.cluster);
    }
  }
}
