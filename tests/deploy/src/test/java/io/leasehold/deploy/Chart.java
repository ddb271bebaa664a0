package io.leasehold.deploy;

import com.marcnuri.helm.Helm;
import com.marcnuri.helm.LintResult;
import com.marcnuri.helm.TemplateCommand;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** Renders and validates the Helm chart with Helm, without a cluster. */
final class Chart {
  static final Path DIRECTORY = SourceTree.path("deploy/helm/leasehold");

  /** Helm takes a cluster to be of an old version when it has none to ask. */
  private static final String KUBERNETES = "1.31.0";

  /** Replaces the annotation {@code helm.sh/hook} in what is rendered. */
  static final String HOOK = "rendered/hook";

  /** A copy of the chart with {@link #HOOK}: Helm's Java binding omits hooks from its output. */
  static final Path WITH_HOOKS = copyWithHooksRenamed();

  private Chart() {}

  private static Path copyWithHooksRenamed() {
    try (Stream<Path> files = Files.walk(DIRECTORY)) {
      Path copy = Files.createTempDirectory("chart");
      for (Path file : files.toList()) {
        Path target = copy.resolve(DIRECTORY.relativize(file));
        if (Files.isDirectory(file)) {
          Files.createDirectories(target);
        } else {
          Files.writeString(target, Files.readString(file).replace("helm.sh/hook:", HOOK + ":"));
        }
        target.toFile().deleteOnExit();
      }
      return copy;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static LintResult lint() {
    return new Helm(DIRECTORY).lint().strict().call();
  }

  /**
   * Returns what {@code helm install leasehold} would apply.
   *
   * @param values names and values by turns, as after {@code --set}
   */
  static Manifests rendered(Object... values) {
    TemplateCommand template = withRequiredValues(template(WITH_HOOKS), "");
    for (int i = 0; i < values.length; i += 2) {
      template.set((String) values[i], values[i + 1]);
    }
    return new Manifests(template.call());
  }

  /**
   * Sets the values without which the chart does not render.
   *
   * @param prefix the name of a subchart with a dot, or else empty
   */
  static TemplateCommand withRequiredValues(TemplateCommand template, String prefix) {
    return template
        .set(prefix + "clusterToken", "leasehold.locks")
        .set(prefix + "networkPolicy.clients", "all");
  }

  static TemplateCommand template(Path chart) {
    return new Helm(chart)
        .template()
        .withName("leasehold")
        .withNamespace("locks")
        .withKubeVersion(KUBERNETES);
  }
}
