package io.leasehold.checkout;

import java.util.stream.Stream;
import org.springframework.boot.SpringBootConfiguration;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigurationPackage;
import org.springframework.boot.autoconfigure.AutoConfigurations;
import org.springframework.boot.context.annotation.Configurations;
import org.springframework.boot.context.annotation.ImportCandidates;
import org.springframework.context.annotation.DeferredImportSelector;
import org.springframework.context.annotation.Import;
import org.springframework.core.type.AnnotationMetadata;
import org.springframework.util.ClassUtils;

/** Configures the application that {@link CheckoutTest} starts. */
@SpringBootConfiguration(proxyBeanMethods = false)
@AutoConfigurationPackage
@Import({Checkout.class, Shop.OnlyJpa.class})
class Shop {
  /** Omits the other frameworks on the tests' class path, which take long to start. */
  static final class OnlyJpa implements DeferredImportSelector {
    /** Their packages differ between the versions of Spring Boot. */
    private static final String CONFIGURATIONS =
        ".*\\.(Leasehold|Locked|DataSource|HibernateJpa|(Data)?JpaRepositories|Transaction)AutoConfiguration";

    @Override
    public String[] selectImports(AnnotationMetadata metadata) {
      Class<?>[] selected =
          ImportCandidates.load(AutoConfiguration.class, null).getCandidates().stream()
              .filter(name -> name.matches(CONFIGURATIONS))
              .map(name -> ClassUtils.resolveClassName(name, null))
              .toArray(Class<?>[]::new);
      return Stream.of(Configurations.getClasses(AutoConfigurations.of(selected)))
          .map(Class::getName)
          .toArray(String[]::new);
    }
  }
}
