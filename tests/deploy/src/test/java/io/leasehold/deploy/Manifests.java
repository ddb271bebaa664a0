package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.MappingIterator;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.dataformat.yaml.YAMLFactory;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import io.fabric8.certmanager.api.model.v1.Certificate;
import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceAccount;
import io.fabric8.kubernetes.api.model.apps.StatefulSet;
import io.fabric8.kubernetes.api.model.batch.v1.CronJob;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.api.model.policy.v1.PodDisruptionBudget;
import io.fabric8.openshift.api.model.monitoring.v1.ServiceMonitor;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** Reads manifests as Kubernetes' own types, and refuses fields that Kubernetes does not know. */
final class Manifests {
  private static final Map<String, Class<? extends HasMetadata>> KINDS =
      Map.of(
          "v1/Service",
          Service.class,
          "apps/v1/StatefulSet",
          StatefulSet.class,
          "v1/ServiceAccount",
          ServiceAccount.class,
          "batch/v1/CronJob",
          CronJob.class,
          "batch/v1/Job",
          Job.class,
          "policy/v1/PodDisruptionBudget",
          PodDisruptionBudget.class,
          "networking.k8s.io/v1/NetworkPolicy",
          NetworkPolicy.class,
          "monitoring.coreos.com/v1/ServiceMonitor",
          ServiceMonitor.class,
          "cert-manager.io/v1/Certificate",
          Certificate.class);

  private static final ObjectMapper STRICT =
      new YAMLMapper()
          .setAnnotationIntrospector(
              new JacksonAnnotationIntrospector() {
                @Override
                public Boolean hasAnySetter(Annotated annotated) {
                  return false;
                }
              })
          .enable(DeserializationFeature.FAIL_ON_READING_DUP_TREE_KEY)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES);

  /** The specs of admission policies and their bindings, which {@link ChartIT} validates. */
  final List<JsonNode> admission = new ArrayList<>();

  private final List<HasMetadata> all = new ArrayList<>();

  /** Reads the documents of a YAML file. */
  Manifests(String text) {
    try (MappingIterator<JsonNode> documents =
        STRICT.readerFor(JsonNode.class).readValues(new YAMLFactory().createParser(text))) {
      while (documents.hasNext()) {
        JsonNode document = documents.next();
        String kind = document.path("apiVersion").asText() + "/" + document.path("kind").asText();
        if (kind.startsWith("admissionregistration.k8s.io/v1/")) {
          admission.add(document.path("spec"));
        } else {
          assertThat(KINDS).containsKey(kind);
          all.add(STRICT.treeToValue(document, KINDS.get(kind)));
        }
      }
    } catch (IOException e) {
      throw new AssertionError(e.getMessage(), e);
    }
  }

  <T extends HasMetadata> List<T> all(Class<T> kind) {
    return all.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  /** Returns the set of members. */
  StatefulSet members() {
    return all(StatefulSet.class).get(0);
  }

  /** Returns the container of a member. */
  Container member() {
    return members().getSpec().getTemplate().getSpec().getContainers().get(0);
  }

  /** Returns the value of a variable of the members. */
  String variable(String name) {
    return member().getEnv().stream()
        .filter(variable -> variable.getName().equals(name))
        .map(EnvVar::getValue)
        .findFirst()
        .orElseThrow(() -> new AssertionError("members have no variable " + name));
  }
}
