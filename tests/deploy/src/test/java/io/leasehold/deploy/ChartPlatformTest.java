package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.PodTemplateSpec;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.Volume;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicyIngressRule;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import io.leasehold.harness.HostPrograms;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the values that fit the chart to the rules of a Kubernetes cluster. */
final class ChartPlatformTest {
  private static final String JOBS =
      """
      auth: {enabled: true, rootPasswordSecret: root}
      backup: {enabled: true, existingClaim: backups}
      """;

  @TempDir Path home;

  @Test
  void theAuthJobIsAHookWhoseNameChangesWithItsPodAndTheToken() throws IOException {
    assertThat(rendered(JOBS).all(Job.class).get(0).getMetadata().getAnnotations().get(Chart.HOOK))
        .contains("post-install", "post-upgrade");
    assertThat(authJob(""))
        .isEqualTo(authJob("preStopSeconds: 4"))
        .isNotIn(authJob("image: {tag: next}"), authJob("clusterToken: restored"));
    assertThat(authJob("fullnameOverride: " + "n".repeat(60))).hasSizeLessThan(64);
  }

  private String authJob(String values) throws IOException {
    return rendered(JOBS + values).all(Job.class).get(0).getMetadata().getName();
  }

  @Test
  void jobsHaveResourcesAndRunWhereMembersDoUnlessTheyHaveTheirOwnValues() throws IOException {
    String nodes = JOBS + "nodeSelector: {pool: locks}\ntolerations: [{key: locks}]\n";
    for (PodTemplateSpec job : jobs(rendered(nodes))) {
      PodSpec pod = job.getSpec();
      assertThat(pod.getNodeSelector()).isEqualTo(Map.of("pool", "locks"));
      assertThat(pod.getTolerations()).extracting(Toleration::getKey).containsExactly("locks");
      assertThat(pod.getContainers().get(0).getResources().getLimits())
          .containsKeys("cpu", "memory");
    }
    for (PodTemplateSpec job :
        jobs(rendered(nodes + "jobs: {nodeSelector: {pool: jobs}, tolerations: []}"))) {
      assertThat(job.getSpec().getNodeSelector()).isEqualTo(Map.of("pool", "jobs"));
      assertThat(job.getSpec().getTolerations()).isEmpty();
    }
  }

  @Test
  void thePolicyAdmitsTheListedSourcesAndTheReleasesOwnPods() throws IOException {
    Map<String, String> billing = Map.of("app", "billing");
    String list = "[{podSelector: {matchLabels: {app: billing}}}]";
    assertThat(openPorts(rendered("networkPolicy: {clients: all, scrapers: all}"), billing))
        .containsOnly("client", "metrics");
    assertThat(openPorts(rendered("networkPolicy: {clients: []}"), billing)).isEmpty();
    Manifests listed = rendered("networkPolicy: {scrapers: [], clients: " + list + "}");
    assertThat(openPorts(listed, billing)).containsOnly("client");
    assertThat(openPorts(listed, Map.of("app", "other"))).isEmpty();

    Manifests closed = rendered(JOBS + "networkPolicy: {clients: [], scrapers: []}");
    assertThat(openPorts(closed, billing)).isEmpty();
    assertThat(openPorts(closed, member(closed).getMetadata().getLabels()))
        .contains("client", "peer");
    for (PodTemplateSpec job : jobs(closed)) {
      assertThat(openPorts(closed, job.getMetadata().getLabels())).containsOnly("client");
    }
  }

  @Test
  void theManifestsAdmitOnlyLabelledClients() {
    Manifests file = new Manifests(SourceTree.text("deploy/kubernetes/leasehold.yaml"));
    assertThat(openPorts(file, Map.of("app", "billing"))).isEmpty();
    assertThat(openPorts(file, member(file).getMetadata().getLabels())).contains("client", "peer");
    Job users =
        new Manifests(SourceTree.text("deploy/kubernetes/users.yaml")).all(Job.class).get(0);
    assertThat(openPorts(file, users.getSpec().getTemplate().getMetadata().getLabels()))
        .containsOnly("client");
  }

  private static List<String> openPorts(Manifests manifests, Map<String, String> labels) {
    return manifests.all(NetworkPolicy.class).get(0).getSpec().getIngress().stream()
        .filter(rule -> admits(rule, labels))
        .flatMap(rule -> rule.getPorts().stream())
        .map(port -> port.getPort().getStrVal())
        .toList();
  }

  private static boolean admits(NetworkPolicyIngressRule rule, Map<String, String> labels) {
    return rule.getFrom().isEmpty()
        || rule.getFrom().stream()
            .map(source -> source.getPodSelector().getMatchLabels().entrySet())
            .anyMatch(labels.entrySet()::containsAll);
  }

  @Test
  void annotationsAndLabelsReplaceThoseOfTheChart() throws IOException {
    Manifests manifests =
        rendered(
            """
            podAnnotations: {prometheus.io/scrape: "false"}
            networkPolicy: {clients: [], scrapers: all}
            serviceMonitor: {enabled: true, labels: {app.kubernetes.io/instance: prometheus}}
            """);
    assertThat(member(manifests).getMetadata().getAnnotations())
        .isEqualTo(Map.of("prometheus.io/scrape", "false", "prometheus.io/port", "2381"));
    assertThat(manifests.all(ServiceMonitor.class).get(0).getMetadata().getLabels())
        .containsEntry("app.kubernetes.io/instance", "prometheus");
  }

  @Test
  void aProbesHandlerReplacesThatOfTheChart() throws IOException {
    Container member =
        rendered(
                """
            startupProbe: {exec: {command: [leasectl, version]}}
            livenessProbe: {tcpSocket: {port: 2381}}
            readinessProbe: {grpc: {port: 2379}}
            """)
            .member();
    assertThat(
            List.of(
                member.getStartupProbe(), member.getLivenessProbe(), member.getReadinessProbe()))
        .allMatch(probe -> probe.getHttpGet() == null && probe.getPeriodSeconds() != null);
    assertThat(member.getLivenessProbe().getTcpSocket().getPort().getIntVal()).isEqualTo(2381);
  }

  @Test
  void valuesThatWouldNotDoWhatTheySayAreRejected() {
    assertThatThrownBy(() -> rendered("networkPolicy: {enabled: false, clients: []}"))
        .hasMessageContaining("networkPolicy.enabled");
    // Kubernetes would drop the unknown field, and then select all pods.
    assertThatThrownBy(() -> rendered("networkPolicy: {clients: [{podSelector: {team: a}}]}"))
        .hasMessageContaining("team");
    assertThatThrownBy(() -> rendered("podLabels: {app.kubernetes.io/name: other}"))
        .hasMessageContaining("the chart sets");
    assertThatThrownBy(() -> rendered("backup: {enabled: true}"))
        .hasMessageContaining("backup.existingClaim");
  }

  @Test
  void allPodsGetTheLabelsTheAccountAndTheSecurityContexts() throws IOException {
    Manifests manifests =
        rendered(
            JOBS
                + """
        openShift: true
        podLabels: {team: "7"}
        serviceAccount: {create: true}
        podSecurityContext: {runAsGroup: 0}
        securityContext: {readOnlyRootFilesystem: false}
        """);
    String account = manifests.all(ServiceAccount.class).get(0).getMetadata().getName();
    for (PodTemplateSpec template : List.of(member(manifests), jobs(manifests).get(0))) {
      PodSpec pod = template.getSpec();
      assertThat(template.getMetadata().getLabels()).containsEntry("team", "7");
      assertThat(pod.getServiceAccountName()).isEqualTo(account);
      assertThat(pod.getSecurityContext())
          .extracting("runAsUser", "fsGroup", "runAsGroup", "runAsNonRoot")
          .containsExactly(null, null, 0L, true);
      assertThat(pod.getContainers().get(0).getSecurityContext())
          .extracting("readOnlyRootFilesystem", "allowPrivilegeEscalation")
          .containsExactly(false, false);
    }
  }

  @Test
  void theUsualValuesAddToTheDefaults() throws IOException {
    Manifests manifests =
        rendered(
            JOBS
                + """
        volumes: [{name: jwt, secret: {secretName: jwt}}]
        volumeMounts: [{name: jwt, mountPath: /jwt}]
        extraEnv: [{name: TZ, value: UTC}]
        affinity: {nodeAffinity: {}}
        topologySpreadConstraints: [{maxSkew: 1}]
        startupProbe: {failureThreshold: 900}
        service: {type: NodePort, port: 443}
        tls: {enabled: true, issuerRef: {name: ca, kind: StepIssuer, group: certmanager.step.sm}}
        """);
    PodSpec pod = member(manifests).getSpec();
    assertThat(pod.getVolumes()).extracting(Volume::getName).contains("jwt", "tls");
    assertThat(manifests.member().getVolumeMounts())
        .extracting(VolumeMount::getMountPath)
        .contains("/jwt", "/data");
    assertThat(manifests.variable("TZ")).isEqualTo("UTC");
    assertThat(pod.getAffinity())
        .extracting("nodeAffinity", "podAntiAffinity")
        .doesNotContainNull();
    assertThat(pod.getTopologySpreadConstraints()).hasSize(1);
    assertThat(manifests.member().getStartupProbe())
        .extracting("failureThreshold", "httpGet.path")
        .containsExactly(900, "/livez");
    assertThat(manifests.all(Service.class).get(1).getSpec().getType()).isEqualTo("NodePort");
    assertThat(jobs(manifests).get(0).getSpec().getContainers().get(0).getEnv().get(0).getValue())
        .isEqualTo("https://leasehold-client:443");
    assertThat(manifests.all(Certificate.class).get(0).getSpec().getIssuerRef().getKind())
        .isEqualTo("StepIssuer");
  }

  @Test
  void itWorksAsASubchart() throws IOException {
    Path charts = Files.createDirectories(home.resolve("charts"));
    HostPrograms.run("cp", "-R", Chart.DIRECTORY.toString(), charts.toString());
    Files.writeString(
        home.resolve("Chart.yaml"),
        """
        apiVersion: v2
        name: shop
        version: 1.0.0
        dependencies: [{name: leasehold, version: "*", condition: leasehold.enabled}]
        """);
    String text =
        Chart.withRequiredValues(Chart.template(home), "leasehold.")
            .set("leasehold.enabled", true)
            .set("global.team", "shop")
            .call();
    assertThat(new Manifests(text).members()).isEqualTo(Chart.rendered().members());
  }

  @Test
  void leasectlInAMembersContainerIgnoresTheMembersJavaOptions() throws IOException {
    Files.createDirectories(home.resolve("bin"));
    Files.copy(SourceTree.path("deploy/scripts/caller.sh"), home.resolve("bin/caller.sh"));
    Files.createDirectories(home.resolve("leasectl"));
    Files.writeString(home.resolve("leasectl/jvm.args"), "-Xmx64m");
    List<String> leasectl =
        List.of(
            "sh",
            "-c",
            SourceTree.text("deploy/image/leasectl").replace("/opt/leasehold", home.toString()));
    String path = System.getProperty("java.home") + "/bin:" + System.getenv("PATH");
    String options = Chart.rendered("javaOptions", "-Xms512m").variable("JDK_JAVA_OPTIONS");

    Map<String, String> member =
        Map.of("PATH", path, "JDK_JAVA_OPTIONS", options, "LEASECTL_JAVA_OPTS", "-version");
    assertThat(HostPrograms.attempt(home, member, leasectl).exitCode()).isZero();
    Map<String, String> own = Map.of("PATH", path, "LEASECTL_JAVA_OPTS", options);
    assertThat(HostPrograms.attempt(home, own, leasectl).output()).contains("Initial heap size");
  }

  /** Renders the chart with these values, and with the required ones that they do not name. */
  private Manifests rendered(String values) throws IOException {
    String token = values.contains("clusterToken:") ? "" : "clusterToken: first\n";
    String policy = values.contains("networkPolicy:") ? "" : "networkPolicy: {clients: []}\n";
    return renderedWithOnly(token + policy + values);
  }

  private Manifests renderedWithOnly(String values) throws IOException {
    Path file = Files.writeString(home.resolve("values.yaml"), values);
    return new Manifests(Chart.template(Chart.WITH_HOOKS).withValuesFile(file).call());
  }

  private static PodTemplateSpec member(Manifests manifests) {
    return manifests.members().getSpec().getTemplate();
  }

  private static List<PodTemplateSpec> jobs(Manifests manifests) {
    return List.of(
        manifests.all(Job.class).get(0).getSpec().getTemplate(),
        manifests.all(CronJob.class).get(0).getSpec().getJobTemplate().getSpec().getTemplate());
  }

  @Test
  void theUserMustChooseTheSources() {
    for (String policy : List.of("{}", "{clients: null}", "{scrapers: all}")) {
      assertThatThrownBy(() -> rendered("networkPolicy: " + policy))
          .hasMessageContainingAll("networkPolicy.clients must say", "clients: []");
    }
    assertThatThrownBy(() -> rendered("networkPolicy: {clients: none}"))
        .hasMessageContaining("^all$");
    assertThatThrownBy(() -> rendered("serviceMonitor: {enabled: true}"))
        .hasMessageContaining("networkPolicy.scrapers must say");
  }

  @Test
  void aTemplateNeedsTheClusterToken() {
    assertThatThrownBy(() -> renderedWithOnly("networkPolicy: {enabled: false}"))
        .hasMessageContainingAll("--set clusterToken=leasehold.locks", "\"kubernetes\"");
  }

  @Test
  void aSettingIsNeverRounded() throws IOException {
    for (String setting :
        List.of(
            "auto-compaction-retention: 0.5",
            "auto-compaction-retention: '0.5'",
            "quota-backend-bytes: 1.5")) {
      assertThatThrownBy(() -> rendered("settings: {" + setting + "}"))
          .hasMessageContainingAll(".5 is not a whole number", "30m");
    }
    Manifests whole =
        rendered("settings: {auto-compaction-retention: 30m, quota-backend-bytes: 8589934592}");
    assertThat(whole.variable("LEASEHOLD_AUTO_COMPACTION_RETENTION")).isEqualTo("30m");
    assertThat(whole.variable("LEASEHOLD_QUOTA_BACKEND_BYTES")).isEqualTo("8589934592");
  }
}
