package io.leasehold.server.guard;

import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.leasehold.core.key.ByteArray;
import io.leasehold.server.auth.AuditLog;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Describes a request for the audit log: its keys, leases and names, but no values. Stateless. */
final class AuditText {
  /** Everything else is left out, so that no value or password leaks through a new field. */
  private static final Set<String> SHOWN =
      Set.of(
          "key",
          "range_end",
          "lease",
          "ID",
          "name",
          "user",
          "role",
          "permType",
          "memberID",
          "targetID",
          "alarm",
          "action",
          "revision",
          "peerURLs",
          "kind",
          "subject",
          "to",
          "term",
          "most",
          "token",
          "remove");

  private static final Set<String> LEASES = Set.of("lease", "ID");

  /** Only the first operations of a very large transaction are logged. */
  private static final int LENGTH_MAX = 1024;

  private AuditText() {}

  static String of(Object request) {
    StringBuilder text = new StringBuilder();
    if (request instanceof Message message) {
      add(text, message);
    }
    return text.length() <= LENGTH_MAX ? text.toString() : text.substring(0, LENGTH_MAX) + "...";
  }

  private static void add(StringBuilder text, Message message) {
    for (Map.Entry<FieldDescriptor, Object> field : message.getAllFields().entrySet()) {
      if (text.length() > LENGTH_MAX) {
        return;
      }
      if (field.getValue() instanceof List<?> items) {
        items.forEach(item -> add(text, field.getKey(), item));
      } else {
        add(text, field.getKey(), field.getValue());
      }
    }
  }

  private static void add(StringBuilder text, FieldDescriptor field, Object value) {
    if (value instanceof Message message) {
      add(text, message);
    } else if (SHOWN.contains(field.getName())) {
      text.append(text.length() == 0 ? "" : " ")
          .append(field.getName())
          .append('=')
          .append(shown(field, value));
    }
  }

  private static String shown(FieldDescriptor field, Object value) {
    if (value instanceof ByteString bytes) {
      return AuditLog.nameOf(ByteArray.wrap(bytes.toByteArray()).toString());
    } else if (value instanceof EnumValueDescriptor constant) {
      return constant.getName();
    }
    return value instanceof Long number && LEASES.contains(field.getName())
        ? Long.toHexString(number)
        : AuditLog.nameOf(value.toString());
  }

  /** Returns the key revision in a response; 0 if it has none. */
  static long revisionOf(Object answer) {
    if (!(answer instanceof Message message)) {
      return 0;
    }
    FieldDescriptor header = message.getDescriptorForType().findFieldByName("header");
    if (header == null || !(message.getField(header) instanceof Message fields)) {
      return 0;
    }
    FieldDescriptor revision = fields.getDescriptorForType().findFieldByName("revision");
    return revision != null && fields.getField(revision) instanceof Long number ? number : 0;
  }
}
