package io.leasehold.cluster;

import io.leasehold.harness.ChildProcess;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;

/** Runs a FastAPI example under uvicorn until its runner is closed, and sends it requests. */
final class ExampleServer {
  private static final HttpClient HTTP =
      HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

  final ChildProcess process;
  private final int port = FreePorts.run(1);

  ExampleServer(ExampleRunner example) {
    process =
        example.start(
            List.of(ExampleRunner.PYTHON, "-B", "-u", "-m", "uvicorn"),
            "--app-dir=" + Guides.EXAMPLES.resolve("python"),
            "--port=" + port,
            example.file.replace(".py", ":app"));
  }

  HttpResponse<String> get(String path) throws IOException, InterruptedException {
    return send(path, HttpRequest.newBuilder());
  }

  HttpResponse<String> post(String path, String json) throws IOException, InterruptedException {
    return send(
        path,
        HttpRequest.newBuilder()
            .header("Content-Type", "application/json")
            .POST(HttpRequest.BodyPublishers.ofString(json)));
  }

  HttpResponse<String> post(String path, String header, String value)
      throws IOException, InterruptedException {
    return send(
        path,
        HttpRequest.newBuilder().header(header, value).POST(HttpRequest.BodyPublishers.noBody()));
  }

  private HttpResponse<String> send(String path, HttpRequest.Builder request)
      throws IOException, InterruptedException {
    process.awaitOutput("Uvicorn running");
    request.uri(URI.create("http://127.0.0.1:" + port + path));
    return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
  }
}
