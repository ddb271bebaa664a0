package io.leasehold.client.it;

import io.grpc.netty.shaded.io.netty.channel.ChannelException;
import io.grpc.netty.shaded.io.netty.channel.epoll.Epoll;
import io.grpc.netty.shaded.io.netty.channel.unix.Buffer;
import io.grpc.netty.shaded.io.netty.channel.unix.Socket;
import io.leasehold.sockets.TcpRelay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Makes Linux drop the packets for a relay unacknowledged. A relay that only stops reading is not
 * enough, because its kernel keeps acknowledging packets.
 */
final class PacketLoss {
  private static final int SOL_SOCKET = 1;
  private static final int SO_ATTACH_FILTER = 26;

  /** The instruction {@code BPF_RET | BPF_K} with the operand 0: accept no byte of a packet. */
  private static final ByteBuffer DROP = nativeBuffer(8).putShort(0, (short) 0x06);

  private PacketLoss() {}

  /** Attaches the filter through Netty, since the JDK has no such option and hides descriptors. */
  static void startAt(TcpRelay relay) throws IOException {
    Epoll.ensureAvailability();
    ByteBuffer program =
        nativeBuffer(16).putShort(0, (short) 1).putLong(8, Buffer.memoryAddress(DROP));
    try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(Path.of("/proc/self/fd"))) {
      for (Path descriptor : descriptors) {
        int number = Integer.parseInt(descriptor.getFileName().toString());
        if (belongsTo(relay, number)) {
          new Socket(number).setRawOpt(SOL_SOCKET, SO_ATTACH_FILTER, program.duplicate());
        }
      }
    }
  }

  private static boolean belongsTo(TcpRelay relay, int descriptor) {
    try {
      Socket socket = new Socket(descriptor);
      InetSocketAddress local = socket.localAddress();
      if (local == null) {
        return false; // closed meanwhile
      }
      return local.getPort() == relay.port()
          || relay.sockets().stream()
              .filter(own -> local.equals(own.getLocalSocketAddress()))
              .anyMatch(own -> own.getRemoteSocketAddress().equals(socket.remoteAddress()));
    } catch (ChannelException notASocket) {
      return false;
    }
  }

  private static ByteBuffer nativeBuffer(int bytes) {
    return ByteBuffer.allocateDirect(bytes).order(ByteOrder.nativeOrder());
  }
}
