package io.leasehold.server.gateway;

import java.io.BufferedInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;

/** Opens one raw HTTP/1.1 connection to a member, and reads data as it arrives. */
final class RawHttp implements AutoCloseable {
  private static final int ANSWER_MILLIS_MAX = 20_000;

  private final Socket socket;
  private final InputStream in;

  private RawHttp(int port) throws IOException {
    this.socket = new Socket(InetAddress.getLoopbackAddress(), port);
    this.in = new BufferedInputStream(socket.getInputStream());
    socket.setSoTimeout(ANSWER_MILLIS_MAX);
  }

  static RawHttp open(int port) throws IOException {
    return new RawHttp(port);
  }

  void send(String text) throws IOException {
    socket.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
  }

  /** Returns a request as clients of the gateway send it. */
  static String post(String path, String json, String... headers) {
    return "POST "
        + path
        + " HTTP/1.1\r\nHost: localhost\r\nContent-Type: application/json\r\nContent-Length: "
        + json.getBytes(StandardCharsets.UTF_8).length
        + "\r\n"
        + (headers.length == 0 ? "" : String.join("\r\n", headers) + "\r\n")
        + "\r\n"
        + json;
  }

  /** Returns the first line of the next answer and its headers. */
  String head() throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      head.append(line());
    }
    return head.toString();
  }

  private String line() throws IOException {
    StringBuilder line = new StringBuilder();
    while (line.length() == 0 || line.charAt(line.length() - 1) != '\n') {
      int next = in.read();
      if (next < 0) {
        throw new EOFException("the connection ended after: " + line);
      }
      line.append((char) next);
    }
    return line.toString();
  }

  /** Returns the next chunk of an answer; empty at its end. */
  String chunk() throws IOException {
    int length = Integer.parseInt(line().strip(), 16);
    String chunk = text(length);
    line();
    return chunk;
  }

  private String text(int length) throws IOException {
    return new String(in.readNBytes(length), StandardCharsets.UTF_8);
  }

  /** Returns the status of the next answer and its whole body. */
  String answer() throws IOException {
    String head = head();
    StringBuilder answer = new StringBuilder(head.split(" ", 3)[1]).append(' ');
    int length = head.indexOf("content-length: ");
    if (length >= 0) {
      String digits = head.substring(length + 16, head.indexOf("\r\n", length));
      return answer.append(text(Integer.parseInt(digits))).toString();
    }
    for (String chunk = chunk(); !chunk.isEmpty(); chunk = chunk()) {
      answer.append(chunk);
    }
    return answer.toString();
  }

  /** Waits for the end of the connection, and returns whether nothing came before. */
  boolean isHungUp() throws IOException {
    return in.read() < 0;
  }

  @Override
  public void close() throws IOException {
    socket.close();
  }
}
