package io.leasehold.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.Distribution;
import io.leasehold.harness.KubeApiServer;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Runs the pods of one namespace as processes, in place of the scheduler, the kubelet and DNS. Each
 * member has a loopback address of its own, and each volume claim a directory. Test thread only.
 */
final class StubKubelet implements AutoCloseable {
  private static final int MEMBERS_MAX = 5;
  private static final Duration PROBE_TIMEOUT = Duration.ofSeconds(4);
  private static final Duration RESTART_DELAY = Duration.ofSeconds(10);
  private static final ObjectMapper JSON = new ObjectMapper();

  /** Replaces {@code kubectl exec [-i] POD -- COMMAND} with the script that enters the pod. */
  private static final String KUBECTL =
      """
      kubectl() {
        [ "$1" = exec ] || { command kubectl "$@"; return; }
        if [ "$2" = -i ]; then sh "enter-$3" "${@:5}"; else sh "enter-$2" "${@:4}" </dev/null; fi
      }
      """;

  /** The pods whose processes must not run, as on a node that has failed. */
  final Set<String> down = new HashSet<>();

  private final KubeApiServer api;
  private final String namespace;
  private final Path home;
  private final String subnet = "127.77." + ThreadLocalRandom.current().nextInt(256) + ".";
  private final HttpClient probes =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  /** The last process of each pod, by its UID. */
  private final Map<String, Container> containers = new HashMap<>();

  private final List<Container> everStarted = new ArrayList<>();
  private final Set<String> stopping = new HashSet<>();

  private record Container(String pod, ChildProcess process, Instant started) {}

  StubKubelet(KubeApiServer api, String namespace, Path home) throws IOException {
    this.api = api;
    this.namespace = namespace;
    this.home = home;
    StringBuilder everywhere = new StringBuilder("127.0.0.1 localhost\n");
    StringBuilder here = new StringBuilder();
    for (int i = 0; i < MEMBERS_MAX; i++) {
      String address = address("leasehold-" + i);
      everywhere.append("%s leasehold-%d.leasehold.%s.svc\n".formatted(address, i, namespace));
      here.append("%s leasehold-%d.leasehold leasehold leasehold-client\n".formatted(address, i));
    }
    Files.writeString(home.resolve("hosts-elsewhere"), everywhere);
    Files.writeString(home.resolve("hosts"), everywhere.append(here));
  }

  private String address(String pod) {
    return subnet + (1 + Integer.parseInt(pod.substring(pod.lastIndexOf('-') + 1)));
  }

  /** Returns the environment of a program that has leasectl, and resolves names in a hosts file. */
  private Map<String, String> environment(String hosts) {
    String option = "-Djdk.net.hosts.file=" + home.resolve(hosts);
    return Map.of(
        "JAVA_TOOL_OPTIONS", option,
        "LEASECTL_JAVA_OPTS", option,
        "PATH", Distribution.ROOT + ":" + System.getenv("PATH"));
  }

  /** Starts a Bash script as in a pod of another namespace. */
  ChildProcess startElsewhere(Map<String, String> variables, String script) {
    Map<String, String> all = new HashMap<>(environment("hosts-elsewhere"));
    all.putAll(variables);
    return ChildProcess.start(
        all,
        List.of(
            "bash",
            "-euo",
            "pipefail",
            "-c",
            KUBECTL + "cd " + quoted(home.toString()) + "\n" + script));
  }

  /** Returns the directory of a volume claim. */
  Path claim(String name) throws IOException, InterruptedException {
    String uid = get("persistentvolumeclaims/" + name).at("/metadata/uid").asText();
    if (uid.isEmpty()) {
      throw new IOException("there is no volume claim " + name);
    }
    return Files.createDirectories(home.resolve(uid));
  }

  /** Returns a resource of the namespace, such as {@code pods/NAME}. */
  JsonNode get(String resource) throws IOException, InterruptedException {
    return JSON.readTree(send("GET", resource, ""));
  }

  String send(String method, String resource, String body)
      throws IOException, InterruptedException {
    String group = resource.startsWith("statefulsets") ? "/apis/apps/v1" : "/api/v1";
    return api.send(method, group + "/namespaces/" + namespace + "/" + resource, body).body();
  }

  /** Starts and stops processes as the pods demand, and reports their status. */
  void sync() throws IOException, InterruptedException {
    for (JsonNode pod : get("pods").path("items")) {
      String path = "pods/" + pod.at("/metadata/name").asText();
      if (pod.at("/spec/nodeName").isMissingNode()) {
        // Only a pod on a node is deleted gracefully.
        String binding =
            "{\"metadata\": {\"name\": %s}, \"target\": {\"name\": \"node\"}}"
                .formatted(pod.at("/metadata/name"));
        send("POST", path + "/binding", binding);
      } else if (pod.path("metadata").has("deletionTimestamp")) {
        stop(pod, path);
      } else {
        run(pod, path);
      }
    }
  }

  private void stop(JsonNode pod, String path) throws IOException, InterruptedException {
    String uid = pod.at("/metadata/uid").asText();
    Container container = containers.get(uid);
    if (container == null || !container.process().isRunning()) {
      String options =
          "{\"gracePeriodSeconds\": 0, \"preconditions\": {\"uid\": \"%s\"}}".formatted(uid);
      send("DELETE", path, options);
    } else if (stopping.add(uid)) {
      container.process().signal("TERM");
      report(pod, path, "Running", false);
    }
  }

  private void run(JsonNode pod, String path) throws IOException, InterruptedException {
    String name = pod.at("/metadata/name").asText();
    String uid = pod.at("/metadata/uid").asText();
    Container container = containers.get(uid);
    boolean hasExited = container != null && !container.process().isRunning();
    if (down.contains(name)) {
      if (container != null) {
        container.process().kill();
      }
      report(pod, path, container == null ? "Pending" : "Running", false);
    } else if (container != null && hasExited && !restarts(pod, container.process().awaitExit())) {
      report(pod, path, container.process().awaitExit() == 0 ? "Succeeded" : "Failed", false);
    } else if (container == null
        || (hasExited && container.started().plus(RESTART_DELAY).isBefore(Instant.now()))) {
      container = new Container(name, start(pod, name), Instant.now());
      containers.put(uid, container);
      everStarted.add(container);
    } else {
      report(pod, path, "Running", isReady(pod, name));
    }
  }

  private static boolean restarts(JsonNode pod, int exitCode) {
    String policy = pod.at("/spec/restartPolicy").asText();
    return policy.equals("Always") || (policy.equals("OnFailure") && exitCode != 0);
  }

  /** Returns the directories of a pod's claims and secrets, by their paths in the container. */
  private Map<String, Path> mounts(JsonNode pod) throws IOException, InterruptedException {
    Map<String, JsonNode> volumes = new HashMap<>();
    pod.at("/spec/volumes").forEach(volume -> volumes.put(volume.path("name").asText(), volume));
    Map<String, Path> mounts = new HashMap<>();
    for (JsonNode mount : pod.at("/spec/containers/0/volumeMounts")) {
      JsonNode volume = Objects.requireNonNull(volumes.get(mount.path("name").asText()));
      String path = mount.path("mountPath").asText();
      if (volume.has("persistentVolumeClaim")) {
        mounts.put(path, claim(volume.at("/persistentVolumeClaim/claimName").asText()));
      } else if (volume.has("secret")) {
        mounts.put(path, secret(volume.at("/secret/secretName").asText()));
      }
    }
    return mounts;
  }

  private Path secret(String name) throws IOException, InterruptedException {
    Path directory = Files.createTempDirectory(home, "secret");
    for (Map.Entry<String, JsonNode> file : get("secrets/" + name).path("data").properties()) {
      Files.write(directory.resolve(file.getKey()), file.getValue().binaryValue());
    }
    return directory;
  }

  /** Replaces the container's paths in a text with those on this machine. */
  private static String onHost(String text, Map<String, Path> mounts) {
    String result = text;
    for (Map.Entry<String, Path> mount : mounts.entrySet()) {
      result =
          result.replaceAll(
              "(?<![\\w/])" + Pattern.quote(mount.getKey()) + "\\b",
              Matcher.quoteReplacement(mount.getValue().toString()));
    }
    return result;
  }

  private static String quoted(String word) {
    return "'" + word.replace("'", "'\\''") + "'";
  }

  private ChildProcess start(JsonNode pod, String name) throws IOException, InterruptedException {
    JsonNode container = pod.at("/spec/containers/0");
    Map<String, Path> mounts = mounts(pod);
    Map<String, String> variables = new HashMap<>(environment("hosts"));
    for (JsonNode variable : container.path("env")) {
      String field = variable.at("/valueFrom/fieldRef/fieldPath").asText();
      String value =
          (field.isEmpty() ? variable.path("value") : pod.at("/" + field.replace('.', '/')))
              .asText();
      for (Map.Entry<String, String> earlier : variables.entrySet()) {
        value = value.replace("$(" + earlier.getKey() + ")", earlier.getValue());
      }
      variables.put(variable.path("name").asText(), onHost(value, mounts));
    }
    List<String> command = new ArrayList<>();
    container.path("command").forEach(word -> command.add(onHost(word.asText(), mounts)));
    if (command.isEmpty()) {
      // These two are set by the image.
      variables.put("LEASEHOLD_DATA_DIR", onHost("/data/member", mounts));
      variables.put("LEASEHOLD_LISTEN_METRICS_URLS", "http://0.0.0.0:2381");
      variables.replaceAll((key, value) -> value.replace("//0.0.0.0:", "//" + address(name) + ":"));
      command.addAll(
          Distribution.command(build(container.path("image").asText()), "256m", List.of()));
    }
    Path directory = mounts.getOrDefault(container.path("workingDir").asText("/data"), home);
    command.addAll(0, List.of("sh", writeEnterScript(name, directory, variables).toString()));
    return ChildProcess.start(Map.of(), command);
  }

  private static Path build(String image) {
    return image.endsWith(":" + Packages.VERSION) ? Distribution.ROOT : Distribution.FORMER;
  }

  /** Writes a script that runs its arguments with a pod's working directory and variables. */
  private Path writeEnterScript(String pod, Path directory, Map<String, String> variables)
      throws IOException {
    List<String> lines = new ArrayList<>();
    variables.forEach((key, value) -> lines.add("export " + key + "=" + quoted(value)));
    lines.add("cd " + quoted(directory.toString()) + " && exec \"$@\"");
    return Files.write(home.resolve("enter-" + pod), lines);
  }

  private boolean isReady(JsonNode pod, String name) throws InterruptedException {
    String path = pod.at("/spec/containers/0/readinessProbe/httpGet/path").asText();
    if (path.isEmpty()) {
      return true;
    }
    URI url = URI.create("http://" + address(name) + ":2381" + path);
    try {
      HttpRequest request = HttpRequest.newBuilder(url).timeout(PROBE_TIMEOUT).build();
      return probes.send(request, BodyHandlers.discarding()).statusCode() == 200;
    } catch (IOException e) {
      return false;
    }
  }

  private void report(JsonNode pod, String path, String phase, boolean isReady)
      throws IOException, InterruptedException {
    String ready = isReady ? "True" : "False";
    if (!pod.at("/status/phase").asText().equals(phase)
        || !pod.at("/status/conditions/0/status").asText().equals(ready)
        || !pod.at("/status/conditions/0/type").asText().equals("Ready")) {
      send(
          "PATCH",
          path + "/status",
          """
          {"metadata": {"uid": %s}, "status": {"phase": "%s",
           "conditions": [{"type": "Ready", "status": "%s", "lastTransitionTime": "%s"}]}}
          """
              .formatted(
                  pod.at("/metadata/uid"),
                  phase,
                  ready,
                  Instant.now().truncatedTo(ChronoUnit.SECONDS)));
    }
  }

  /** Returns what all processes of the pods with this prefix have printed. */
  String logs(String prefix) {
    return everStarted.stream()
        .filter(container -> container.pod().startsWith(prefix))
        .map(container -> "--- " + container.pod() + "\n" + container.process().output())
        .collect(Collectors.joining());
  }

  @Override
  public void close() throws IOException {
    everStarted.forEach(container -> container.process().kill());
    Files.writeString(home.resolve("pods.log"), logs(""));
  }
}
