package io.leasehold.cluster;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.leasehold.harness.Conditions;
import io.leasehold.harness.HarnessException;
import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Drives headless Chromium over its DevTools protocol, which needs no other program. It presses
 * keys as a person does, and evaluates expressions on the page. Test thread only.
 */
final class Browser implements AutoCloseable {
  private static final Duration START_MAX = Duration.ofSeconds(60);

  /** For what a page shows after a key was pressed. The machine may be busy. */
  private static final Duration SHOWN_MAX = Duration.ofSeconds(30);

  static final int PHONE_WIDTH = 390;

  private static final ObjectMapper JSON = new ObjectMapper();

  /** Keys that are not letters. */
  enum Key {
    ENTER("Enter", 13, "\r"),
    TAB("Tab", 9, "");

    private final String code;
    private final int number;
    private final String text;

    Key(String code, int number, String text) {
      this.code = code;
      this.number = number;
      this.text = text;
    }
  }

  private final Process process;
  private final Map<Integer, CompletableFuture<JsonNode>> answers = new ConcurrentHashMap<>();
  private final List<String> errors = new CopyOnWriteArrayList<>();
  private final WebSocket connection;
  private int calls;

  private Browser(Process process, URI page) {
    this.process = process;
    this.connection =
        HttpClient.newHttpClient().newWebSocketBuilder().buildAsync(page, new Messages()).join();
    for (String domain : List.of("Page", "Runtime", "Log")) {
      call(domain + ".enable", Map.of());
    }
  }

  /** Starts the browser, with its files in a new directory; skips the test where there is none. */
  static Browser start(Path directory) throws IOException {
    List<String> programs =
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .flatMap(path -> Stream.of(path + "/chromium", path + "/google-chrome"))
            .filter(program -> Files.isExecutable(Path.of(program)))
            .toList();
    assumeTrue(!programs.isEmpty(), "Chromium is not installed");
    List<String> command =
        new ArrayList<>(
            List.of(
                programs.get(0),
                "--headless",
                "--disable-gpu",
                "--disable-quic",
                "--no-first-run",
                "--disable-background-networking",
                "--disable-component-update",
                "--disable-sync",
                "--remote-debugging-port=0",
                "--user-data-dir=" + directory));
    if (System.getProperty("user.name").equals("root")) {
      // It does not start as root otherwise.
      command.add("--no-sandbox");
    }
    command.add("about:blank");
    Files.createDirectories(directory);
    ProcessBuilder builder = new ProcessBuilder(command);
    // Chromium looks for certificates in the home directory.
    builder.environment().put("HOME", directory.toString());
    Process process =
        builder
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("browser.log").toFile())
            .start();
    try {
      return new Browser(process, pageOf(directory.resolve("DevToolsActivePort")));
    } catch (RuntimeException | Error e) {
      process.destroyForcibly();
      throw e;
    }
  }

  /** Returns where the first page is driven. The browser writes its port to a file. */
  private static URI pageOf(Path portFile) {
    return Conditions.awaitValue(
        "the browser has a page",
        START_MAX,
        () -> {
          String port = Files.readAllLines(portFile).get(0);
          HttpRequest request =
              HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + "/json")).build();
          String pages =
              HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()).body();
          for (JsonNode page : JSON.readTree(pages)) {
            if (page.path("type").asText().equals("page")) {
              return URI.create(page.path("webSocketDebuggerUrl").asText());
            }
          }
          return null;
        });
  }

  /** Receives answers, and what pages complain of. */
  private final class Messages implements WebSocket.Listener {
    private final StringBuilder text = new StringBuilder();

    @Override
    public @Nullable CompletionStage<?> onText(WebSocket from, CharSequence part, boolean isLast) {
      text.append(part);
      if (isLast) {
        received(text.toString());
        text.setLength(0);
      }
      from.request(1);
      return null;
    }
  }

  private void received(String message) {
    JsonNode json;
    try {
      json = JSON.readTree(message);
    } catch (JsonProcessingException e) {
      throw new UncheckedIOException(e);
    }
    CompletableFuture<JsonNode> answer = answers.remove(json.path("id").asInt());
    JsonNode entry = json.path("params").path("entry");
    if (answer != null) {
      answer.complete(json);
    } else if (json.path("method").asText().equals("Runtime.exceptionThrown")
        || (entry.path("level").asText().equals("error")
            // Requests that are refused are the page's to deal with.
            && !entry.path("source").asText().equals("network"))) {
      errors.add(json.path("params").toString());
    }
  }

  private JsonNode call(String method, Map<String, ?> parameters) {
    int id = ++calls;
    CompletableFuture<JsonNode> answer = new CompletableFuture<>();
    answers.put(id, answer);
    ObjectNode request = JSON.createObjectNode().put("id", id).put("method", method);
    request.set("params", JSON.valueToTree(parameters));
    connection.sendText(request.toString(), true).join();
    JsonNode answered = answer.orTimeout(START_MAX.toSeconds(), TimeUnit.SECONDS).join();
    if (answered.has("error")) {
      throw new IllegalStateException(method + ": " + answered);
    }
    return answered.path("result");
  }

  void open(String url) {
    call("Page.navigate", Map.of("url", url));
  }

  /** Opens a page of the console that is already loaded, as a link would. */
  void go(String fragment) {
    evaluate("location.hash = " + quoted(fragment));
  }

  void back() {
    evaluate("history.back()");
  }

  /** Forgets the page, its login and an imitated phone. */
  void reset() {
    evaluate("location.protocol.startsWith('http') && sessionStorage.clear()");
    call("Emulation.clearDeviceMetricsOverride", Map.of());
    open("about:blank");
    await("location.href === 'about:blank'");
  }

  /** Moves the clocks of the loaded page forward. Its timers are not affected. */
  void advanceClocks(Duration by) {
    evaluate(
        "[Date, performance].forEach(clock => { const now = clock.now.bind(clock);"
            + " clock.now = () => now() + "
            + by.toMillis()
            + "; })");
  }

  /** Gives the page the size of a phone's screen, and its user's taste in colours. */
  void imitatePhoneAtNight() {
    call(
        "Emulation.setDeviceMetricsOverride",
        Map.of("width", PHONE_WIDTH, "height", 844, "deviceScaleFactor", 2, "mobile", true));
    call(
        "Emulation.setEmulatedMedia",
        Map.of("features", List.of(Map.of("name", "prefers-color-scheme", "value", "dark"))));
  }

  /** Evaluates an expression on the page. While another page is being opened that may fail. */
  JsonNode evaluate(String expression) {
    JsonNode result =
        call("Runtime.evaluate", Map.of("expression", expression, "returnByValue", true));
    if (result.has("exceptionDetails")) {
      throw new IllegalStateException(expression + ": " + result);
    }
    return result.path("result").path("value");
  }

  /** Waits until an expression is true on the page, or an object. */
  void await(String expression) {
    try {
      Conditions.await(expression, SHOWN_MAX, () -> evaluate("!!(" + expression + ")").asBoolean());
    } catch (AssertionError | HarnessException e) {
      String shown = evaluate("document.body.innerText").asText();
      throw new AssertionError(e.getMessage() + "\nThe page:\n" + shown + "\n" + errors, e);
    }
  }

  /** Waits until the first element that a selector finds has a text in it. */
  void awaitText(String selector, String text) {
    await(textOf(selector) + ".includes(" + quoted(text) + ")");
  }

  /** Waits until a selector finds no element, or the first one lacks a text. */
  void awaitNoText(String selector, String text) {
    await("!" + textOf(selector) + ".includes(" + quoted(text) + ")");
  }

  /** Returns the text of the first element that a selector finds; empty if there is none. */
  String text(String selector) {
    return evaluate(textOf(selector)).asText();
  }

  private static String textOf(String selector) {
    return "(document.querySelector(" + quoted(selector) + ")?.innerText ?? '')";
  }

  /** Waits for a link or a button, and activates it. */
  void click(String selector) {
    await("[document.querySelector(" + quoted(selector) + ")].some(it => it && !it.click())");
  }

  private static String quoted(String text) {
    return JSON.getNodeFactory().textNode(text).toString();
  }

  void focus(String selector) {
    evaluate("document.querySelector(" + quoted(selector) + ").focus()");
  }

  /** Types into whatever has the focus. */
  void type(String text) {
    call("Input.insertText", Map.of("text", text));
  }

  void press(Key key) {
    Map<String, Object> event = new HashMap<>();
    event.put("type", key.text.isEmpty() ? "rawKeyDown" : "keyDown");
    event.put("key", key.code);
    event.put("code", key.code);
    event.put("windowsVirtualKeyCode", key.number);
    event.put("text", key.text);
    call("Input.dispatchKeyEvent", event);
    event.put("type", "keyUp");
    event.remove("text");
    call("Input.dispatchKeyEvent", event);
  }

  /** Returns failed scripts, and what the browser refused to load or run, since the last call. */
  List<String> errors() {
    List<String> taken = List.copyOf(errors);
    errors.removeAll(taken);
    return taken;
  }

  @Override
  public void close() {
    connection.abort();
    List<ProcessHandle> all =
        Stream.concat(process.descendants(), Stream.of(process.toHandle())).toList();
    all.forEach(ProcessHandle::destroyForcibly);
    // They write into a directory that the caller may delete.
    all.forEach(one -> one.onExit().join());
  }
}
