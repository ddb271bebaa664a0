package io.leasehold.deploy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import java.nio.file.Path;

/** Renders and validates the Helm chart with Helm, without a cluster. */
final class Chart {
  static final Path DIRECTORY = SourceTree.path("deploy/helm/leasehold");

  /** Helm takes a cluster to be of an old version when it has none to ask. */
  private static final String KUBERNETES = "1.31.0";

  private Chart() {}

  static LintResult lint() {
    return new Helm(DIRECTORY).lint().strict().call();
  }

  /**
   * Returns what {@code helm install leasehold} would apply.
   *
   * @param values names and values by turns, as after {@code --set}
   */
  static Manifests rendered(Object... values) {
    TemplateCommand template = template(DIRECTORY);
    for (int i = 0; i < values.length; i += 2) {
      template.set((String) values[i], values[i + 1]);
    }
    return new Manifests(template.call());
  }

  static TemplateCommand template(Path chart) {
    return new Helm(chart)
        .template()
        .withName("leasehold")
        .withNamespace("locks")
        .withKubeVersion(KUBERNETES);
  }
}
