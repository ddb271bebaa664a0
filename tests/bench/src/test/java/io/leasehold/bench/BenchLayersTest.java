package io.leasehold.bench;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.Architectures.layeredArchitecture;

import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import com.tngtech.archunit.library.Architectures.LayeredArchitecture;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("tools")
final class BenchLayersTest {
  private static final JavaClasses GENERATOR =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .withImportOption(location -> !location.contains("/bench/clients/"))
          .importPackages("io.leasehold.bench");

  @Test
  void dependsOnlyOnTheProductsApi() {
    noClasses()
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage(
            "io.leasehold.core..",
            "io.leasehold.net..",
            "io.leasehold.raft..",
            "io.leasehold.server..",
            "io.leasehold.client..")
        .because("both programs are measured by the same generator, from outside")
        .check(GENERATOR);
  }

  @Test
  void wirePackageDoesNotDependOnApiOrProtobuf() {
    noClasses()
        .that()
        .resideInAPackage("..bench.wire..")
        .should()
        .dependOnClassesThat()
        .resideInAnyPackage("io.leasehold.api..", "com.google.protobuf..")
        .because("it carries bytes")
        .check(GENERATOR);
  }

  @Test
  void packagesAreLayered() {
    LayeredArchitecture layers = layeredArchitecture().consideringOnlyDependenciesInLayers();
    for (String name :
        List.of(
            "wire", "load", "etcd", "measure", "report", "cluster", "scenario", "wide", "run")) {
      layers = layers.layer(name).definedBy("..bench." + name + "..");
    }
    layers
        .whereLayer("run")
        .mayNotBeAccessedByAnyLayer()
        .whereLayer("scenario")
        .mayOnlyBeAccessedByLayers("run")
        .whereLayer("wide")
        .mayOnlyBeAccessedByLayers("run")
        .whereLayer("cluster")
        .mayOnlyBeAccessedByLayers("scenario", "wide", "run")
        .whereLayer("report")
        .mayOnlyBeAccessedByLayers("scenario", "wide", "run")
        .whereLayer("measure")
        .mayOnlyBeAccessedByLayers("report", "scenario", "wide", "run")
        .whereLayer("etcd")
        .mayOnlyBeAccessedByLayers("scenario", "run")
        .whereLayer("load")
        .mayOnlyBeAccessedByLayers("etcd", "report", "scenario")
        .whereLayer("wire")
        .mayOnlyBeAccessedByLayers("load", "etcd", "scenario", "run")
        .check(GENERATOR);
  }
}
