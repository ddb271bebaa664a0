package io.leasehold.server.gateway;

import io.grpc.Metadata;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaderNames;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpHeaders;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Translates between the HTTP headers of the JSON gateway and gRPC metadata. */
final class CallMetadata {
  /** The header in which gRPC clients send their login token. */
  private static final Metadata.Key<String> TOKEN =
      Metadata.Key.of("token", Metadata.ASCII_STRING_MARSHALLER);

  /** Prefix of headers that are meant for gRPC, as in etcd's gateway. */
  private static final String PREFIX = "grpc-metadata-";

  private static final Pattern TEXT_HEADER = Pattern.compile("[0-9a-z_.-]+(?<!-bin)");

  private CallMetadata() {}

  /** Returns the metadata for the service. {@code Authorization} holds the token. */
  static Metadata of(HttpHeaders headers) {
    Metadata metadata = new Metadata();
    for (Iterator<Map.Entry<String, String>> all = headers.iteratorAsString(); all.hasNext(); ) {
      Map.Entry<String, String> header = all.next();
      String name = header.getKey();
      if (name.regionMatches(true, 0, PREFIX, 0, PREFIX.length())) {
        put(metadata, name.substring(PREFIX.length()).toLowerCase(Locale.ROOT), header.getValue());
      }
    }
    @Nullable String token = headers.get(HttpHeaderNames.AUTHORIZATION);
    if (token != null && !metadata.containsKey(TOKEN)) {
      metadata.put(TOKEN, token);
    }
    return metadata;
  }

  /** Adds a service's metadata to the headers of a response. */
  static void addTo(HttpHeaders headers, Metadata metadata) {
    for (String name : metadata.keys()) {
      if (TEXT_HEADER.matcher(name).matches()) {
        headers.set(
            PREFIX + name, metadata.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER)));
      }
    }
  }

  private static void put(Metadata metadata, String name, String value) {
    if (TEXT_HEADER.matcher(name).matches()) {
      metadata.put(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value);
    }
  }
}
