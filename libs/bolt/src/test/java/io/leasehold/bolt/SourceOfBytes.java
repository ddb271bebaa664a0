package io.leasehold.bolt;

import java.nio.ByteBuffer;

/** Serves a file's content from memory. */
final class SourceOfBytes implements Source {
  private final byte[] content;

  SourceOfBytes(byte[] content) {
    this.content = content;
  }

  @Override
  public long size() {
    return content.length;
  }

  @Override
  public void read(ByteBuffer target, long position) {
    target.put(content, Math.toIntExact(position), target.remaining());
  }

  @Override
  public void close() {}
}
