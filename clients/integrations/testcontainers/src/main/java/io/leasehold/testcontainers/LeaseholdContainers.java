package io.leasehold.testcontainers;

import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.testcontainers.containers.Network;
import org.testcontainers.lifecycle.Startable;
import org.testcontainers.lifecycle.Startables;

/**
 * Runs a cluster of one or three members, each in a container.
 *
 * <pre>{@code
 * @RegisterExtension
 * static final LeaseholdContainers cluster = LeaseholdContainers.of(3);
 * }</pre>
 *
 * <p>In a static field, one cluster serves all tests of the class, including nested tests. In an
 * instance field, each test gets a new cluster. Without JUnit: {@link #start} and {@link #stop}.
 * Test thread only.
 */
public final class LeaseholdContainers
    implements Startable,
        BeforeAllCallback,
        BeforeEachCallback,
        AfterEachCallback,
        AfterAllCallback {
  private final Network network = Network.newNetwork();
  private final List<LeaseholdContainer> members;
  private int testClassesDeep;
  private boolean isRunning;

  private LeaseholdContainers(int size, String image) {
    String cluster =
        names(size).stream()
            .map(name -> name + "=http://" + name + ":2380")
            .collect(Collectors.joining(","));
    members = names(size).stream().map(name -> member(name, image, cluster)).toList();
  }

  private static List<String> names(int size) {
    return IntStream.rangeClosed(1, size).mapToObj(number -> "n" + number).toList();
  }

  private LeaseholdContainer member(String name, String image, String cluster) {
    return new LeaseholdContainer(image)
        .withNetwork(network)
        .withNetworkAliases(name)
        .withEnv("LEASEHOLD_NAME", name)
        .withEnv("LEASEHOLD_INITIAL_CLUSTER", cluster)
        .withEnv("LEASEHOLD_INITIAL_ADVERTISE_PEER_URLS", "http://" + name + ":2380");
  }

  /**
   * Creates a cluster without starting it. The system property {@code leasehold.image} selects the
   * image; the default is {@code leasehold:local}.
   *
   * @param members 1 or 3
   */
  public static LeaseholdContainers of(int members) {
    return of(members, LeaseholdContainer.defaultImage());
  }

  /**
   * Creates a cluster from the given image without starting it.
   *
   * @param members 1 or 3
   */
  public static LeaseholdContainers of(int members, String image) {
    if (members != 1 && members != 3) {
      throw new IllegalArgumentException("a cluster has 1 or 3 members here, not " + members);
    }
    return new LeaseholdContainers(members, image);
  }

  /** Starts all members at once, and waits until all serve. */
  @Override
  public void start() {
    if (isRunning) {
      return;
    }
    isRunning = true;
    try {
      Startables.deepStart(members).join();
    } catch (CompletionException e) {
      stop();
      Throwable cause = e.getCause();
      throw cause instanceof RuntimeException failure ? failure : e;
    }
  }

  /** Stops all members and deletes their data. */
  @Override
  public void stop() {
    isRunning = false;
    members.forEach(LeaseholdContainer::stop);
    network.close();
  }

  /** Returns the members, in order of their names n1, n2 and n3. */
  public List<LeaseholdContainer> members() {
    return members;
  }

  /** Returns where clients reach the members, as {@code host:port}. */
  public List<String> endpoints() {
    return members.stream().map(LeaseholdContainer::endpoint).toList();
  }

  /** Returns the endpoints as a comma-separated string, as clients and properties take them. */
  public String connectString() {
    return String.join(",", endpoints());
  }

  /** Starts the cluster for a test class. Called by JUnit. */
  @Override
  public void beforeAll(ExtensionContext context) {
    testClassesDeep++;
    start();
  }

  /** Starts the cluster unless it is already running. Called by JUnit. */
  @Override
  public void beforeEach(ExtensionContext context) {
    start();
  }

  /** Stops the cluster unless the test class shares it. Called by JUnit. */
  @Override
  public void afterEach(ExtensionContext context) {
    if (testClassesDeep == 0) {
      stop();
    }
  }

  /** Stops the cluster after the outermost test class. Called by JUnit. */
  @Override
  public void afterAll(ExtensionContext context) {
    if (--testClassesDeep == 0) {
      stop();
    }
  }
}
