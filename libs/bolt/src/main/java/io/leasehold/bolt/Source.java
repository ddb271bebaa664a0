package io.leasehold.bolt;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;

/** Reads bytes at any position of a file. */
interface Source extends Closeable {
  long size() throws IOException;

  /** Fills the buffer, which must not extend past the end of the file. */
  void read(ByteBuffer target, long position) throws IOException;

  /** Reads a file, and closes it. */
  record OfFile(FileChannel channel) implements Source {
    @Override
    public long size() throws IOException {
      return channel.size();
    }

    @Override
    public void read(ByteBuffer target, long position) throws IOException {
      long at = position;
      while (target.hasRemaining()) {
        int read = channel.read(target, at);
        if (read < 0) {
          throw new BoltException("the file shrank while it was being read");
        }
        at += read;
      }
    }

    @Override
    public void close() throws IOException {
      channel.close();
    }
  }
}
