package io.leasehold.layers;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests the dependencies between the modules of the product. */
final class ModuleLayersTest {
  private static final String[] JRAFT = {"com.alipay.."};
  private static final String[] ROCKSDB = {"org.rocksdb.."};

  private static final JavaClasses PRODUCT =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("/shaded/"))
          .importPackages("io.leasehold");

  @Test
  void coreDependsOnlyOnTheJdk() {
    classes()
        .that()
        .resideInAPackage("io.leasehold.core..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "io.leasehold.core..",
            "java..",
            "org.jspecify..",
            "com.google.errorprone.annotations..")
        .because(
            "the domain takes storage, time and the log as interfaces, so that it can be simulated")
        .check(PRODUCT);
  }

  @Test
  void coreUsesNoFilesSocketsOrThreads() {
    noClasses()
        .that()
        .resideInAPackage("io.leasehold.core..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("java.io..", "java.net..", "java.nio.channels..", "java.nio.file..")
        .orShould()
        .dependOnClassesThat()
        .areAssignableTo(Thread.class)
        .because("whoever uses the domain decides on which thread, and with what, it runs")
        .check(PRODUCT);
  }

  @Test
  void certificateCodeDependsOnlyOnTheJdk() {
    classes()
        .that()
        .resideInAPackage("io.leasehold.tls..")
        .and()
        .resideOutsideOfPackage("io.leasehold.tls.port")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("io.leasehold.tls..", "java..", "javax..", "org.jspecify..")
        .because("clients carry it too, whatever they speak gRPC with")
        .check(PRODUCT);
  }

  @Test
  void onlyTheMemoryPlanReadsTheHeapSize() {
    noClasses()
        .that()
        .doNotHaveSimpleName("MemoryPlan")
        .should()
        .callMethod(Runtime.class, "maxMemory")
        .because("a limit outside the plan is missing from its sums")
        .check(PRODUCT);
  }

  @Test
  void onlyTheJraftPackageUsesJraft() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.leasehold.raft.jraft..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(JRAFT)
        .because("the Raft library reads clocks and owns threads as it likes, and may be replaced")
        .check(PRODUCT);
  }

  @Test
  void onlyStorageAndJraftPackagesUseRocksDb() {
    noClasses()
        .that()
        .resideOutsideOfPackages("io.leasehold.raft.storage..", "io.leasehold.raft.jraft..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(ROCKSDB)
        .because("only the state store, and the options of the Raft log, are about RocksDB")
        .check(PRODUCT);
  }

  @Test
  void onlyOneClassUsesReflectionOnJraft() {
    noClasses()
        .that()
        .resideInAPackage("io.leasehold.raft.jraft..")
        .and()
        .doNotHaveSimpleName("JraftInternals")
        .should()
        .dependOnClassesThat()
        .haveNameMatching(".*\\.reflect\\..*|java\\.lang\\.invoke\\.MethodHandles")
        .because("an incompatible JRaft must fail the start, and not a later operation")
        .check(PRODUCT);
  }

  @Test
  void storageAndCodecsKnowNoEngine() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.leasehold.raft.storage..",
            "io.leasehold.raft.codec..",
            "io.leasehold.raft.propose..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.leasehold.raft.jraft..", "io.leasehold.raft.member..")
        .because("they are tested, and understood, without an engine")
        .check(PRODUCT);
  }

  @Test
  void serverDoesNotDependOnRaftInternals() {
    noClasses()
        .that()
        .resideInAPackage("io.leasehold.server..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "com.alipay..",
            "org.rocksdb..",
            "io.leasehold.raft.jraft..",
            "io.leasehold.raft.storage..")
        .because("Replica is all that services need to know of the engine")
        .check(PRODUCT);
  }

  @Test
  void raftDoesNotDependOnServerApiOrLauncher() {
    noClasses()
        .that()
        .resideInAPackage("io.leasehold.raft..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.leasehold.server..", "io.leasehold.api..", "io.leasehold.launch..")
        .because("dependencies run one way: core, raft, server")
        .check(PRODUCT);
  }

  @Test
  void librariesDependOnNoPartOfAMember() {
    noClasses()
        .that()
        .resideInAnyPackage(
            "io.leasehold.api..",
            "io.leasehold.raft.proto..",
            "io.leasehold.net..",
            "io.leasehold.tls..",
            "io.leasehold.bolt..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.leasehold.core..", "io.leasehold.server..", "io.leasehold.launch..")
        .because("members and clients build on libs, never the reverse")
        .check(PRODUCT);
  }

  @Test
  void launcherDoesNotDependOnCoreRaftOrServer() {
    noClasses()
        .that()
        .resideInAPackage("io.leasehold.launch..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.leasehold.core..", "io.leasehold.raft..", "io.leasehold.server..")
        .because("it proves the cluster as any client would")
        .check(PRODUCT);
  }

  @Test
  void everyPackageHasPackageInfo() {
    Set<String> undocumented = new TreeSet<>();
    PRODUCT.stream()
        .map(type -> type.getPackage())
        .filter(p -> !p.getName().startsWith("io.leasehold.api"))
        .filter(p -> !p.getName().startsWith("io.leasehold.raft.proto"))
        .filter(p -> p.getClasses().stream().anyMatch(type -> !type.getSimpleName().isEmpty()))
        .filter(p -> p.tryGetPackageInfo().isEmpty())
        .forEach(p -> undocumented.add(p.getName()));
    assertThat(undocumented).as("packages without package-info").isEmpty();
  }
}
