package io.leasehold.server.lease;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.leasehold.api.etcdserverpb.LeaseGrpc;
import io.leasehold.api.v1.LocksGrpc;
import io.leasehold.core.command.Description;
import io.leasehold.core.text.Words;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Parses the holder name and labels in the headers of a lease grant: {@code leasehold-name}, and
 * {@code leasehold-labels} as {@code host=web-3,process=4711}. Non-ASCII characters, commas and
 * equals signs within them are percent-encoded.
 *
 * <p>A description that is too long is shortened and marked with an ellipsis. It is never a reason
 * to refuse a lease.
 */
public final class HolderInterceptor implements ServerInterceptor {
  private static final Metadata.Key<String> NAME =
      Metadata.Key.of("leasehold-name", Metadata.ASCII_STRING_MARSHALLER);
  private static final Metadata.Key<String> LABELS =
      Metadata.Key.of("leasehold-labels", Metadata.ASCII_STRING_MARSHALLER);

  private static final Context.Key<Description> KEY = Context.key("leasehold-description");

  private static final Set<String> GRANTING =
      Set.of(
          LeaseGrpc.getLeaseGrantMethod().getFullMethodName(),
          LocksGrpc.getAcquireMethod().getFullMethodName(),
          LocksGrpc.getBatchMethod().getFullMethodName(),
          LocksGrpc.getExchangeMethod().getFullMethodName());

  /** Returns the description that came with the call being started. */
  public static Description current() {
    Description description = KEY.get();
    return description == null ? Description.NONE : description;
  }

  /** Returns the current context with another description. */
  public static Context contextWith(Description description) {
    return Context.current().withValue(KEY, description);
  }

  @Override
  public <Q, A> ServerCall.Listener<Q> interceptCall(
      ServerCall<Q, A> call, Metadata metadata, ServerCallHandler<Q, A> next) {
    if (!GRANTING.contains(call.getMethodDescriptor().getFullMethodName())) {
      return next.startCall(call, metadata);
    }
    String name = metadata.get(NAME);
    String labels = metadata.get(LABELS);
    if (name == null && labels == null) {
      return next.startCall(call, metadata);
    }
    return Contexts.interceptCall(contextWith(read(name, labels)), call, metadata, next);
  }

  /** Returns the description that two headers give. */
  static Description read(@Nullable String name, @Nullable String labels) {
    Map<String, String> sent = new LinkedHashMap<>();
    for (String pair : (labels == null ? "" : labels).split(",", -1)) {
      int equals = pair.indexOf('=');
      if (equals > 0) {
        sent.put(text(pair.substring(0, equals)), text(pair.substring(equals + 1)));
      }
    }
    int kept = sent.size() <= Description.LABELS_MAX ? sent.size() : Description.LABELS_MAX - 1;
    TreeMap<String, String> byLabel = new TreeMap<>();
    sent.entrySet().stream()
        .limit(kept)
        .forEach(label -> byLabel.put(label.getKey(), label.getValue()));
    if (kept < sent.size()) {
      byLabel.put(Words.ELLIPSIS, Words.count(sent.size() - kept, "more label"));
    }
    return new Description(name == null ? "" : text(name), byLabel);
  }

  private static String text(String encoded) {
    String text = encoded.strip();
    try {
      text = URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
    } catch (IllegalArgumentException e) {
      // Not encoded: taken as it is.
    }
    return Words.shortened(text, Description.LETTERS_MAX);
  }
}
