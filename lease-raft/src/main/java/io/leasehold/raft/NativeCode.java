package io.leasehold.raft;

import io.leasehold.raft.storage.NativeLibraries;
import java.io.IOException;
import java.nio.file.Path;

/** Prepares a process for the native libraries of a member. Stateless. */
public final class NativeCode {
  private NativeCode() {}

  /** As {@link NativeLibraries#prepare}. */
  public static void prepare(Path dataDirectory) throws IOException {
    NativeLibraries.prepare(dataDirectory);
  }
}
