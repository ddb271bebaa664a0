package io.leasehold.conformance;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;

/**
 * Orders the events of a script and of its test, as the lines of a file. Any thread, even an
 * interrupted one: it uses streams, because an interrupt would close a channel.
 */
record Journal(Path file) {
  /** Returns the namespace of the script's client. */
  String namespace() {
    return file.getFileName() + "/";
  }

  void note(String line) {
    try (FileOutputStream out = new FileOutputStream(file.toFile(), true)) {
      out.write((line + "\n").getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  List<String> lines() {
    try (FileInputStream in = new FileInputStream(file.toFile())) {
      return new String(in.readAllBytes(), UTF_8).lines().toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
