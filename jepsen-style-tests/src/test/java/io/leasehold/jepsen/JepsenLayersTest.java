package io.leasehold.jepsen;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import java.util.List;
import org.junit.jupiter.api.Test;

final class JepsenLayersTest {
  private static final JavaClasses HARNESS =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.leasehold.jepsen");

  @Test
  void dependsOnlyOnTheProductsApi() {
    noClasses()
        .that()
        .resideOutsideOfPackage("..jepsen.host..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.leasehold.core..",
            "io.leasehold.net..",
            "io.leasehold.raft..",
            "io.leasehold.server..",
            "io.leasehold.cli..",
            "io.leasehold.jepsen.host..",
            "io.leasehold.launch..")
        .because("who judges the product must share no mistake with it")
        .check(HARNESS);
  }

  @Test
  void checkersDependOnlyOnTraces() {
    classes()
        .that()
        .resideInAPackage("..jepsen.check..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage("..jepsen.check..", "..jepsen.trace..", "java..", "org.jspecify..")
        .because("a stored trace is judged again without a cluster")
        .check(HARNESS);
  }

  @Test
  void packagesAreLayered() {
    LayeredArchitecture layers = layeredArchitecture().consideringOnlyDependenciesInLayers();
    for (String name :
        List.of(
            "trace",
            "check",
            "cluster",
            "client",
            "nemesis",
            "workload",
            "report",
            "bugs",
            "series",
            "life",
            "run")) {
      layers = layers.layer(name).definedBy("..jepsen." + name + "..");
    }
    layers
        .whereLayer("run")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("bugs")
        .mayOnlyBeAccessedByLayers("run")
        .whereLayer("life")
        .mayOnlyBeAccessedByLayers("run")
        .whereLayer("series")
        .mayOnlyBeAccessedByLayers("life", "run")
        .whereLayer("report")
        .mayOnlyBeAccessedByLayers("run")
        .whereLayer("workload")
        .mayOnlyBeAccessedByLayers("life", "run")
        .whereLayer("nemesis")
        .mayOnlyBeAccessedByLayers("life", "run")
        .whereLayer("client")
        .mayOnlyBeAccessedByLayers("nemesis", "workload", "series", "life", "run")
        .whereLayer("cluster")
        .mayOnlyBeAccessedByLayers("bugs", "client", "nemesis", "workload", "life", "run")
        .whereLayer("check")
        .mayOnlyBeAccessedByLayers("bugs", "workload", "report", "series", "life", "run")
        .check(HARNESS);
  }
}
