package io.leasehold.server;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.type;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import io.leasehold.net.Address;
import io.leasehold.raft.EngineSettings;
import org.junit.jupiter.api.Test;

/** Tests the dependencies between the packages of lease-server. */
final class ServerLayersTest {
  private static final JavaClasses CLASSES =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.leasehold.server");

  @Test
  void routingKnowsNeitherTheClientPortNorTheNetwork() {
    noClasses()
        .that()
        .resideInAPackage("io.leasehold.server.route..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.leasehold.server.call..",
            "io.leasehold.server.port..",
            "io.leasehold.server.forward..",
            "io.leasehold.server.metrics..",
            "io.grpc..")
        .because("who answers a client, and how, is not the router's business")
        .check(CLASSES);
  }

  @Test
  void onlyTheEngineAndItsStarterDependOnRaftMember() {
    noClasses()
        .that()
        .doNotHaveSimpleName("RaftEngineStarter")
        .and()
        .doNotHaveSimpleName("RaftEngine")
        .should()
        .dependOnClassesThat()
        .haveFullyQualifiedName("io.leasehold.raft.start.RaftMember")
        .because("everything above the engine runs on fake replicas in tests")
        .check(CLASSES);
  }

  @Test
  void settingsDependOnNothingThatRuns() {
    noClasses()
        .that()
        .resideInAPackage("io.leasehold.server.config..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage(
                    "io.leasehold.server.call..",
                    "io.leasehold.server.port..",
                    "io.leasehold.server.route..",
                    "io.leasehold.server.forward..",
                    "io.leasehold.net..",
                    "io.leasehold.tls.port..",
                    "io.leasehold.raft..")
                .and(not(type(Address.class)))
                .and(not(type(EngineSettings.class))))
        .because("settings are read before anything is started")
        .check(CLASSES);
  }

  @Test
  void rootPackageHoldsOnlyTheEntryPoints() {
    noClasses()
        .that()
        .haveNameNotMatching(".*\\.(Main|LeaseholdServer|package-info)(\\$.*)?")
        .should()
        .resideInAPackage("io.leasehold.server")
        .check(CLASSES);
  }
}
