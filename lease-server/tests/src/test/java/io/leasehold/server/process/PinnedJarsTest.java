package io.leasehold.server.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class PinnedJarsTest {
  private static final String CLASS_NAME = PinnedJars.class.getName();
  private static final String CLASS_FILE = CLASS_NAME.replace('.', '/') + ".class";

  @TempDir Path directory;

  private Path jarWithAClass() throws IOException {
    Path jar = directory.resolve("classes.jar");
    try (InputStream bytes = PinnedJars.class.getResourceAsStream("/" + CLASS_FILE);
        OutputStream file = Files.newOutputStream(jar);
        JarOutputStream out = new JarOutputStream(file)) {
      out.putNextEntry(new JarEntry(CLASS_FILE));
      bytes.transferTo(out);
    }
    return jar;
  }

  private static URLClassLoader loader(Path jar) throws IOException {
    return new URLClassLoader(new URL[] {jar.toUri().toURL()}, null);
  }

  @Test
  void classesAreFoundWhenTheirJarHasBeenRemoved() throws Exception {
    Path jar = jarWithAClass();
    try (URLClassLoader loader = loader(jar)) {
      PinnedJars.of(loader);
      Files.delete(jar);
      assertThat(loader.loadClass(CLASS_NAME).getClassLoader()).isSameAs(loader);
    }
  }

  @Test
  void classesOfARemovedJarAreNotFoundWithoutPinning() throws Exception {
    Path jar = jarWithAClass();
    try (URLClassLoader loader = loader(jar)) {
      Files.delete(jar);
      assertThatThrownBy(() -> loader.loadClass(CLASS_NAME))
          .isInstanceOf(ClassNotFoundException.class);
    }
  }
}
