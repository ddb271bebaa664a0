package io.leasehold.server.process;

import java.io.IOException;
import java.net.URL;
import java.util.Enumeration;

/**
 * Opens every jar of a class path, so that classes can still be loaded when an upgrade has removed
 * the jars. After an upgrade a member keeps running until it may restart.
 */
public final class PinnedJars {
  /** A name found in no jar, so that all jars are searched. */
  private static final String NOWHERE = "META-INF/leasehold/no-such-resource";

  private PinnedJars() {}

  public static void of(ClassLoader loader) throws IOException {
    Enumeration<URL> found = loader.getResources(NOWHERE);
    while (found.hasMoreElements()) {
      URL unused = found.nextElement();
    }
  }
}
