package io.leasehold.client;

import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideOutsideOfPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaCodeUnit;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests the dependencies between the packages of lease-client. */
final class ClientLayersTest {
  private static final JavaClasses PRODUCT =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.leasehold.client");

  @Test
  void onlyTheGrpcPackageDependsOnGrpcAndWireTypes() {
    noClasses()
        .that()
        .resideOutsideOfPackage("io.leasehold.client.internal.grpc..")
        .should()
        .dependOnClassesThat(
            resideInAnyPackage("io.grpc..", "com.google..", "io.leasehold.api..")
                .and(resideOutsideOfPackage("com.google.errorprone.annotations.."))
                .and(resideOutsideOfPackage("io.leasehold.api.partition")))
        .because("what users see must not depend on the version of anything")
        .check(PRODUCT);
  }

  @Test
  void keepAlivePackageHasNoIoDependencies() {
    classes()
        .that()
        .resideInAPackage("io.leasehold.client.internal.keepalive..")
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "io.leasehold.client",
            "io.leasehold.client.internal.keepalive..",
            "io.leasehold.client.internal.time..",
            "java..",
            "org.slf4j..",
            "org.jspecify..")
        .because("it is tested on virtual time")
        .check(PRODUCT);
  }

  @Test
  void publicSignaturesNameTheJdkAndThisPackageAlone() {
    Set<String> foreign = new TreeSet<>();
    int checked = 0;
    for (JavaClass type : PRODUCT) {
      if (!type.getPackageName().equals("io.leasehold.client")
          || !type.getModifiers().contains(JavaModifier.PUBLIC)
          // Only for Micrometer users.
          || type.getSimpleName().equals("LeaseClientMetrics")) {
        continue;
      }
      for (JavaCodeUnit unit : type.getCodeUnits()) {
        if (!unit.getModifiers().contains(JavaModifier.PUBLIC)
            && !unit.getModifiers().contains(JavaModifier.PROTECTED)) {
          continue;
        }
        checked++;
        Set<JavaClass> named = unit.getAllInvolvedRawTypes();
        for (JavaClass one : named) {
          String where = one.getBaseComponentType().getPackageName();
          if (!where.isEmpty()
              && !where.startsWith("java.")
              && !where.startsWith("javax.")
              && !where.equals("io.leasehold.client")) {
            foreign.add(unit.getFullName() + " names " + one.getName());
          }
        }
      }
    }
    assertThat(foreign).isEmpty();
    assertThat(checked).isGreaterThan(50);
  }

  @Test
  void theAcquisitionKnowsNoneOfItsUsers() {
    noClasses()
        .that()
        .resideInAPackage("io.leasehold.client.internal..")
        .should()
        .dependOnClassesThat()
        .belongToAnyOf(Hold.class, Session.class, DistributedLock.class)
        .check(PRODUCT);
  }
}
