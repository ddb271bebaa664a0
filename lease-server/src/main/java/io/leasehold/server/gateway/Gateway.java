package io.leasehold.server.gateway;

import com.google.protobuf.Descriptors.Descriptor;
import io.grpc.ServerMethodDefinition;
import io.grpc.ServerServiceDefinition;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpMethod;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpUtil;
import io.leasehold.server.call.EtcdError;
import io.leasehold.server.http.BodyMemory;
import io.leasehold.server.http.HttpExchange;
import io.leasehold.server.http.HttpService;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Serves etcd's API and leasehold.v1 as JSON: finds the gRPC method for a path, and calls it in
 * this process. Any event loop.
 */
public final class Gateway implements HttpService {
  private static final String PATHS = "/v3/";

  /** The same, as etcd 3.3 called it. */
  private static final String BETA_PATHS = "/v3beta/";

  private static final String OWN_PATHS = "/leasehold/v1/";

  /** How much longer a request may be than in gRPC, since base64 makes four bytes of three. */
  private static final int TEXT_GROWTH = 2;

  private final Map<String, JsonMethod<?, ?>> methods;
  private final JsonFormat format;
  private final int textBytesMax;
  private final BodyMemory memory;

  /**
   * @param services at least those of etcd's API, with their interceptors
   * @param messageBytesMax the largest message that a client may send
   * @param memory memory budget for large requests
   * @param longTexts parses large requests; may reject tasks when the member stops
   */
  public Gateway(
      List<ServerServiceDefinition> services,
      int messageBytesMax,
      BodyMemory memory,
      Executor longTexts) {
    this.methods = methods(services);
    this.textBytesMax = messageBytesMax * TEXT_GROWTH;
    this.memory = memory;
    FieldNames names = new FieldNames(messages(methods.values()));
    this.format =
        new JsonFormat(new JsonReader(names, textBytesMax), new JsonWriter(names), longTexts);
  }

  private static Map<String, JsonMethod<?, ?>> methods(List<ServerServiceDefinition> services) {
    Map<String, ServerMethodDefinition<?, ?>> served =
        services.stream()
            .flatMap(service -> service.getMethods().stream())
            .collect(
                Collectors.toMap(
                    method -> method.getMethodDescriptor().getFullMethodName(), method -> method));
    Map<String, JsonMethod<?, ?>> methods = new HashMap<>();
    Routes.read()
        .forEach(
            (path, name) -> {
              ServerMethodDefinition<?, ?> method = served.get(name);
              if (method == null) {
                throw new IllegalArgumentException(
                    path + " needs " + name + ", which is not served");
              }
              methods.put(path, JsonMethod.of(method));
            });
    return methods;
  }

  private static List<Descriptor> messages(Collection<JsonMethod<?, ?>> methods) {
    return methods.stream()
        .flatMap(method -> Stream.of(method.request(), method.answer()))
        .map(message -> message.getDescriptorForType())
        .toList();
  }

  /** Returns this service with a fallback for paths outside the API. */
  public HttpService beside(HttpService others) {
    return exchange -> isApi(exchange.path()) ? begin(exchange) : others.begin(exchange);
  }

  private static boolean isApi(String path) {
    return path.startsWith(PATHS) || path.startsWith(BETA_PATHS) || path.startsWith(OWN_PATHS);
  }

  @Override
  public HttpExchange.Listener begin(HttpExchange exchange) {
    String path = exchange.path();
    JsonMethod<?, ?> method =
        methods.get(
            path.startsWith(BETA_PATHS) ? PATHS + path.substring(BETA_PATHS.length()) : path);
    if (method == null) {
      return refuse(exchange, HttpResponseStatus.NOT_FOUND, Status.NOT_FOUND);
    }
    if (!exchange.request().method().equals(HttpMethod.POST)) {
      exchange.headers().set(HttpHeaderNames.ALLOW, HttpMethod.POST.name());
      return refuse(exchange, HttpResponseStatus.METHOD_NOT_ALLOWED, Status.UNIMPLEMENTED);
    }
    return call(method, exchange);
  }

  private HttpExchange.Listener refuse(HttpExchange exchange, HttpResponseStatus http, Status why) {
    Status status = why.getDescription() == null ? why.withDescription(http.reasonPhrase()) : why;
    exchange.send(
        http, JsonAnswers.JSON, format.writer().refusal(status, exchange.channel().alloc()));
    return HttpExchange.SKIPS_BODY;
  }

  private <Q, A> HttpExchange.Listener call(JsonMethod<Q, A> method, HttpExchange exchange) {
    RequestBodyBuffer text =
        new RequestBodyBuffer(exchange.channel().alloc().buffer(), textBytesMax, memory);
    if (!method.takesStream()) {
      EtcdError refusal = text.expect(HttpUtil.getContentLength(exchange.request(), 0L));
      if (refusal != null) {
        text.release();
        return refuse(exchange, HttpStatuses.of(refusal), refusal.status());
      }
    }
    return new JsonCall<>(method, format, exchange, text);
  }
}
