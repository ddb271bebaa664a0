package io.leasehold.testcontainers;

import com.github.dockerjava.api.exception.NotFoundException;
import java.time.Duration;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.RemoteDockerImage;
import org.testcontainers.utility.DockerImageName;
import org.testcontainers.utility.ImageNameSubstitutor;

/**
 * Runs a single-member cluster in a container.
 *
 * <p>The image is {@code leasehold:local}, or what the system property {@code leasehold.image} or a
 * constructor names. Clients dial the advertised URLs, so the host port is chosen first and stays
 * the same across restarts.
 */
public final class LeaseholdContainer extends GenericContainer<LeaseholdContainer> {
  private static final String BUILT_HERE = "leasehold:local";
  private static final int CLIENT_PORT = 2379;
  private static final int METRICS_PORT = 2381;
  private static final Duration START_MAX = Duration.ofMinutes(2);

  private final String image;
  private final int port;

  /**
   * Creates a container from the image in the system property {@code leasehold.image}, or else from
   * {@code leasehold:local}.
   */
  public LeaseholdContainer() {
    this(defaultImage());
  }

  /** Creates a container from the given image. */
  public LeaseholdContainer(String image) {
    this(image, HostPorts.next());
  }

  LeaseholdContainer(String image, int port) {
    super(
        new RemoteDockerImage(DockerImageName.parse(image))
            // A mirror's prefix would name an image that was not built here.
            .withImageNameSubstitutor(
                image.indexOf('/') < 0
                    ? ImageNameSubstitutor.noop()
                    : ImageNameSubstitutor.instance()));
    this.image = image;
    this.port = port;
    addFixedExposedPort(port, CLIENT_PORT);
    addExposedPort(METRICS_PORT);
    setWaitStrategy(Wait.forHttp("/readyz").forPort(METRICS_PORT).withStartupTimeout(START_MAX));
    if (isOfNoRegistry()) {
      // A registry may have an unrelated image with this name.
      withImagePullPolicy(name -> false);
    }
  }

  static String defaultImage() {
    return System.getProperty("leasehold.image", BUILT_HERE);
  }

  private boolean isOfNoRegistry() {
    return image.indexOf('/') < 0;
  }

  /**
   * Logs a warning if reuse is requested. The container cannot be reused, because each run chooses
   * a new port.
   */
  @Override
  public LeaseholdContainer withReuse(boolean isReusable) {
    if (isReusable) {
      logger().warn("a member's container is not reused, since each run gives it another port");
    }
    return this;
  }

  /** Sets the member's advertised client address. */
  @Override
  protected void configure() {
    super.configure();
    addEnv("LEASEHOLD_ADVERTISE_CLIENT_URLS", "http://" + endpoint());
  }

  /**
   * Starts the member and waits until it serves.
   *
   * @throws IllegalStateException if there is no image
   */
  @Override
  public void start() {
    if (isOfNoRegistry()) {
      requireImage();
    }
    super.start();
  }

  private void requireImage() {
    try {
      getDockerClient().inspectImageCmd(image).exec();
    } catch (NotFoundException e) {
      throw new IllegalStateException(
          "there is no image "
              + image
              + ". In Leasehold's sources \"LEASEHOLD_IMAGE="
              + image
              + " make image\" builds it; -Dleasehold.image=NAME names another",
          e);
    }
  }

  /** Returns where clients reach the member, as {@code host:port}. */
  public String endpoint() {
    return getHost() + ":" + port;
  }
}
