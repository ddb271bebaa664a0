package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.MetricsPage;
import io.leasehold.harness.Server;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the dashboard and alerts query only metrics that members publish. */
@Timeout(120)
@Tag("tools")
final class MonitoringIT {
  /** The metrics that come from Prometheus itself and from kube-state-metrics. */
  private static final Set<String> NOT_OF_MEMBERS =
      Set.of(
          "up",
          "kube_statefulset_replicas",
          "kube_statefulset_status_replicas_ready",
          "kube_pod_container_resource_requests");

  /** The labels that come from service discovery and from kube-state-metrics. */
  private static final Set<String> TARGET_LABELS =
      Set.of(
          "job",
          "instance",
          "cluster",
          "namespace",
          "kubernetes_namespace",
          "pod",
          "kubernetes_pod_name",
          "container",
          "statefulset",
          "app_kubernetes_io_name",
          "statefulset_kubernetes_io_pod_name",
          "leasehold_io_member");

  /** Appears after the first garbage collection, which the test cannot trigger. */
  private static final Pattern WHEN_IT_HAPPENED = Pattern.compile("jvm_gc_pause_seconds_\\w+");

  private static final Pattern METRIC =
      Pattern.compile("\\b((?:leasehold|jvm|process|system|etcd|kube)[_:][\\w:]+|up)\\b(?!=)");

  private static final Pattern LABEL = Pattern.compile("(\\w+)\\s*(?:=~|!~|!=|=)\\s*\"([^\"]*)\"");

  @TempDir Path home;

  @Test
  void dashboardAndAlertsNameOnlyWhatMembersPublish() throws Exception {
    Set<String> expressions = new TreeSet<>();
    JsonNode dashboard =
        new ObjectMapper().readTree(SourceTree.text("deploy/grafana/dashboards/leasehold.json"));
    dashboard.findValues("expr").forEach(expression -> expressions.add(expression.asText()));
    int ofDashboard = expressions.size();
    JsonNode rules = new YAMLMapper().readTree(SourceTree.text("deploy/prometheus/alerts.yml"));
    rules.findValues("expr").forEach(expression -> expressions.add(expression.asText()));
    assertThat(ofDashboard).isGreaterThan(40);
    assertThat(expressions).hasSizeGreaterThan(ofDashboard + 10);

    try (LoopbackCluster cluster = LoopbackCluster.start(Server.LEASEHOLD, home)) {
      String page = MetricsPage.text(cluster.leader());
      Set<String> published = new TreeSet<>(NOT_OF_MEMBERS);
      published.addAll(rules.findValuesAsText("record"));
      Pattern.compile("(?m)^(\\w+)(?:\\{| )")
          .matcher(page)
          .results()
          .forEach(match -> published.add(match.group(1)));

      for (String expression : expressions) {
        Matcher metric = METRIC.matcher(expression.replaceAll("\"[^\"]*\"", "\"\""));
        int named = 0;
        while (metric.find()) {
          named++;
          if (!WHEN_IT_HAPPENED.matcher(metric.group(1)).matches()) {
            assertThat(published).as(expression).contains(metric.group(1));
          }
        }
        assertThat(named).as(expression).isPositive();
        assertLabelsExist(expression, page, rules.findValuesAsText("signal"));
      }
    }
  }

  /** A value of a label that no member has makes a panel empty, as a wrong name would. */
  private static void assertLabelsExist(String expression, String page, List<String> signals) {
    Matcher label = LABEL.matcher(expression);
    while (label.find()) {
      if (label.group(1).equals("signal")) {
        assertThat(signals).as(expression).contains(label.group(2));
      } else if (!TARGET_LABELS.contains(label.group(1))) {
        assertThat(page).as(expression).contains(label.group(1) + "=\"" + label.group(2) + "\"");
      }
    }
  }
}
