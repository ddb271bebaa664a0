package io.leasehold.cluster;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;

/** Runs a Java example, and pauses it after its first line until its standard input ends. */
public final class PausedExample {
  private PausedExample() {}

  public static void main(String[] args) throws ReflectiveOperationException {
    System.setOut(
        new PrintStream(new FileOutputStream(FileDescriptor.out), true, StandardCharsets.UTF_8) {
          @Override
          public void println(String line) {
            super.println(line);
            awaitEndOfInput();
          }
        });
    Class.forName("io.leasehold.examples." + args[0])
        .getMethod("main", String[].class)
        .invoke(null, (Object) new String[0]);
  }

  /** An interrupt does not end this wait, and stays set for the example. */
  private static void awaitEndOfInput() {
    try {
      int unused = System.in.read();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
