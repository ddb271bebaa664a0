package io.leasehold.testkit;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ClassFileImporter;
import com.tngtech.archunit.core.importer.ImportOption;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Tests the dependencies between the packages of lease-testkit. */
final class TestkitLayersTest {
  private static final JavaClasses KIT =
      new ClassFileImporter()
          .withImportOption(new ImportOption.DoNotIncludeTests())
          .importPackages("io.leasehold.testkit");

  @Test
  void testkitUsesOnlyTheServersPublicPackages() {
    classes()
        .should()
        .onlyDependOnClassesThat()
        .resideInAnyPackage(
            "io.leasehold.testkit",
            "io.leasehold.server",
            "io.leasehold.server.config",
            "io.leasehold.server.wiring",
            "io.leasehold.raft",
            "io.leasehold.raft.net",
            "io.leasehold.raft.time",
            "io.leasehold.net",
            "io.leasehold.core..",
            "io.leasehold.tls..",
            "org.junit.jupiter.api..",
            "org.junit.platform.commons..",
            "org.slf4j..",
            "org.apache.commons.io.file",
            "at.favre.lib.crypto.bcrypt",
            "org.jspecify..",
            "com.google.errorprone.annotations",
            "java..")
        .because("whoever embeds a member can do the same; nothing in the product knows of tests")
        .check(KIT);
  }

  @Test
  void onlyFourTypesArePublic() {
    assertThat(
            KIT.stream()
                .filter(type -> type.getModifiers().contains(JavaModifier.PUBLIC))
                .map(JavaClass::getSimpleName)
                .toList())
        .containsExactlyInAnyOrder(
            "LeaseholdCluster", "Member", "ClusterException", "LeaseholdTest");
  }

  /**
   * As a direct dependency, the kit's JUnit would replace that of a project that lists it later.
   */
  @Test
  void junitIsOnlyAnIndirectDependency() {
    assertThat(Path.of("pom.xml"))
        .content()
        .contains("lease-testkit-junit")
        .doesNotContain("org.junit");
  }
}
