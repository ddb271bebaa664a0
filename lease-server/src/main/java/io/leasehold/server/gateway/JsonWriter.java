package io.leasehold.server.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufAllocator;
import io.grpc.netty.shaded.io.netty.buffer.ByteBufOutputStream;
import io.grpc.netty.shaded.io.netty.handler.codec.http.HttpResponseStatus;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;

/**
 * Writes responses as JSON, as etcd's gateway does: 64-bit numbers as strings, bytes in base64,
 * maps as objects, and no default values. Any thread.
 */
final class JsonWriter {
  /** Allowance for field names on top of a message's protobuf size. */
  private static final int NAMES_BYTES = 256;

  /** The index of a value that its enum does not have. */
  private static final int UNKNOWN_VALUE = -1;

  private final JsonFactory factory = new JsonFactory();
  private final FieldNames names;

  JsonWriter(FieldNames names) {
    this.names = names;
  }

  /** Encodes a unary response. */
  ByteBuf answer(Message message, ByteBufAllocator allocator) {
    return write(message.getSerializedSize(), allocator, json -> write(message, json));
  }

  /** Encodes one streaming response as a line. */
  ByteBuf part(Message message, ByteBufAllocator allocator) {
    return write(
        message.getSerializedSize(),
        allocator,
        json -> {
          json.writeStartObject();
          json.writeFieldName("result");
          write(message, json);
          json.writeEndObject();
          json.writeRaw('\n');
        });
  }

  /** Returns the answer to a call that was refused. Some clients read {@code error}, some not. */
  ByteBuf refusal(Status status, ByteBufAllocator allocator) {
    return write(
        0,
        allocator,
        json -> {
          json.writeStartObject();
          json.writeStringField("error", textOf(status));
          json.writeNumberField("code", status.getCode().value());
          json.writeStringField("message", textOf(status));
          json.writeEndObject();
        });
  }

  /** Returns the last part of a stream that was refused or cut off. */
  ByteBuf refusalPart(Status status, HttpResponseStatus http, ByteBufAllocator allocator) {
    return write(
        0,
        allocator,
        json -> {
          json.writeStartObject();
          json.writeObjectFieldStart("error");
          json.writeNumberField("grpc_code", status.getCode().value());
          json.writeNumberField("http_code", http.code());
          json.writeStringField("message", textOf(status));
          json.writeStringField("http_status", http.reasonPhrase());
          // The name that etcd has for it from 3.6 on.
          json.writeNumberField("code", status.getCode().value());
          json.writeEndObject();
          json.writeEndObject();
          json.writeRaw('\n');
        });
  }

  private static String textOf(Status status) {
    String text = status.getDescription();
    return text == null ? "" : text;
  }

  private interface Content {
    void writeTo(JsonGenerator json) throws IOException;
  }

  private ByteBuf write(int messageBytes, ByteBufAllocator allocator, Content content) {
    ByteBuf text = allocator.buffer(messageBytes + messageBytes / 2 + NAMES_BYTES);
    OutputStream out = new ByteBufOutputStream(text);
    try (JsonGenerator json = factory.createGenerator(out)) {
      content.writeTo(json);
    } catch (IOException e) {
      text.release();
      throw new UncheckedIOException(e);
    }
    return text;
  }

  private void write(Message message, JsonGenerator json) throws IOException {
    json.writeStartObject();
    for (FieldNames.Named named : names.of(message.getDescriptorForType()).inOrder()) {
      FieldDescriptor field = named.field();
      if (field.isRepeated()) {
        writeList(message, named, json);
      } else if (message.hasField(field)) {
        json.writeFieldName(named.name());
        writeValue(field, message.getField(field), json);
      }
    }
    json.writeEndObject();
  }

  private void writeList(Message message, FieldNames.Named named, JsonGenerator json)
      throws IOException {
    int count = message.getRepeatedFieldCount(named.field());
    if (count == 0) {
      return;
    }
    json.writeFieldName(named.name());
    if (named.field().isMapField()) {
      writeMap(message, named.field(), count, json);
      return;
    }
    json.writeStartArray();
    for (int i = 0; i < count; i++) {
      writeValue(named.field(), message.getRepeatedField(named.field(), i), json);
    }
    json.writeEndArray();
  }

  private void writeMap(Message message, FieldDescriptor map, int count, JsonGenerator json)
      throws IOException {
    FieldDescriptor key = map.getMessageType().findFieldByNumber(1);
    FieldDescriptor value = map.getMessageType().findFieldByNumber(2);
    json.writeStartObject();
    for (int i = 0; i < count; i++) {
      Message entry = (Message) message.getRepeatedField(map, i);
      json.writeFieldName(entry.getField(key).toString());
      writeValue(value, entry.getField(value), json);
    }
    json.writeEndObject();
  }

  private void writeValue(FieldDescriptor field, Object value, JsonGenerator json)
      throws IOException {
    switch (field.getType()) {
      case INT64, SINT64, SFIXED64 -> json.writeString(Long.toString((Long) value));
      case UINT64, FIXED64 -> json.writeString(Long.toUnsignedString((Long) value));
      case INT32, SINT32, SFIXED32 -> json.writeNumber((Integer) value);
      case UINT32, FIXED32 -> json.writeNumber(Integer.toUnsignedLong((Integer) value));
      case BOOL -> json.writeBoolean((Boolean) value);
      case STRING -> json.writeString((String) value);
      case BYTES -> json.writeBinary(((ByteString) value).newInput(), ((ByteString) value).size());
      case ENUM -> writeEnum((EnumValueDescriptor) value, json);
      case MESSAGE -> write((Message) value, json);
      default -> throw new IllegalStateException("etcd's API has no field like " + field);
    }
  }

  private static void writeEnum(EnumValueDescriptor value, JsonGenerator json) throws IOException {
    if (value.getIndex() == UNKNOWN_VALUE) {
      json.writeNumber(value.getNumber());
    } else {
      json.writeString(value.getName());
    }
  }
}
