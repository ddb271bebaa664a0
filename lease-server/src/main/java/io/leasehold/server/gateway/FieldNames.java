package io.leasehold.server.gateway;

import com.fasterxml.jackson.core.io.SerializedString;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Maps protobuf fields to and from their names in the JSON gateway. Any thread. */
final class FieldNames {
  /** A field and its name in responses. */
  record Named(FieldDescriptor field, SerializedString name) {}

  /**
   * The fields of one type.
   *
   * @param inOrder as they are written
   * @param byName by each name that a request may use
   */
  record Fields(List<Named> inOrder, Map<String, FieldDescriptor> byName) {}

  private final Map<Descriptor, Fields> types = new HashMap<>();

  /**
   * @param messages types of requests and answers; those that they contain are added
   */
  FieldNames(Collection<Descriptor> messages) {
    messages.forEach(this::add);
  }

  private void add(Descriptor type) {
    if (types.containsKey(type)) {
      return;
    }
    List<Named> inOrder = new ArrayList<>();
    Map<String, FieldDescriptor> byName = new HashMap<>();
    for (FieldDescriptor field : type.getFields()) {
      inOrder.add(new Named(field, new SerializedString(field.getName())));
      byName.put(field.getName(), field);
      byName.put(field.getJsonName(), field);
    }
    types.put(type, new Fields(inOrder, byName));
    for (FieldDescriptor field : type.getFields()) {
      if (field.getJavaType() == JavaType.MESSAGE) {
        add(field.getMessageType());
      }
    }
  }

  Fields of(Descriptor type) {
    return Objects.requireNonNull(types.get(type));
  }
}
