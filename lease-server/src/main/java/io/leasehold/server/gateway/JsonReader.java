package io.leasehold.server.gateway;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.EnumValueDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor.JavaType;
import com.google.protobuf.Message;
import com.google.protobuf.UnsafeByteOperations;
import java.io.IOException;
import java.io.InputStream;
import java.math.BigDecimal;
import java.util.Base64;
import java.util.Map;

/**
 * Parses JSON requests as etcd's gateway does: field names in either form, quoted numbers, and both
 * alphabets of base64. Unknown fields are skipped. Any thread.
 */
final class JsonReader {
  /** Allows transactions, at three levels each, to nest as deeply as in gRPC. */
  private static final int DEPTH_MAX = 200;

  /** The longest number of 64 bits has 20 digits; there may be a sign, a point and an exponent. */
  private static final int NUMBER_LENGTH_MAX = 32;

  private final JsonFactory factory;
  private final FieldNames names;

  /**
   * @param textBytesMax the longest text there may be
   */
  JsonReader(FieldNames names, int textBytesMax) {
    this.names = names;
    this.factory =
        new JsonFactoryBuilder()
            // JSON is UTF-8, and client-supplied field names are not worth interning.
            .disable(JsonFactory.Feature.CHARSET_DETECTION)
            .disable(JsonFactory.Feature.INTERN_FIELD_NAMES)
            .streamReadConstraints(
                StreamReadConstraints.builder()
                    .maxNestingDepth(DEPTH_MAX)
                    .maxStringLength(textBytesMax)
                    .build())
            .build();
  }

  /**
   * Parses the first message in the text; empty text yields the default message.
   *
   * @param type any message of the type
   */
  Message read(Message type, InputStream text) throws IOException {
    Message.Builder message = type.newBuilderForType();
    try (JsonParser json = factory.createParser(text)) {
      if (json.nextToken() != null) {
        read(message, json);
      }
    }
    return message.build();
  }

  /** Describes a parse error and its location in one line. */
  static String problem(JsonProcessingException cause) {
    JsonLocation location = cause.getLocation();
    String where =
        location == null
            ? ""
            : " at line " + location.getLineNr() + ", column " + location.getColumnNr();
    return "leasehold: the request cannot be read: " + cause.getOriginalMessage() + where;
  }

  private void read(Message.Builder message, JsonParser json) throws IOException {
    if (!json.hasToken(JsonToken.START_OBJECT)) {
      throw new JsonParseException(json, "expected a JSON object");
    }
    Map<String, FieldDescriptor> fields = names.of(message.getDescriptorForType()).byName();
    while (json.nextToken() == JsonToken.FIELD_NAME) {
      FieldDescriptor field = fields.get(json.currentName());
      JsonToken value = json.nextToken();
      if (field == null || value == JsonToken.VALUE_NULL) {
        json.skipChildren();
      } else if (field.isRepeated()) {
        readList(message, field, json);
      } else {
        message.setField(field, value(message, field, json));
      }
    }
  }

  private void readList(Message.Builder message, FieldDescriptor field, JsonParser json)
      throws IOException {
    if (!json.hasToken(JsonToken.START_ARRAY)) {
      throw new JsonParseException(json, field.getName() + " is a list");
    }
    message.clearField(field);
    while (json.nextToken() != JsonToken.END_ARRAY) {
      message.addRepeatedField(field, value(message, field, json));
    }
  }

  private Object value(Message.Builder parent, FieldDescriptor field, JsonParser json)
      throws IOException {
    if (field.getJavaType() == JavaType.MESSAGE) {
      Message.Builder message = parent.newBuilderForField(field);
      read(message, json);
      return message.build();
    }
    return switch (field.getType()) {
      case INT64, SINT64, SFIXED64 -> number(field, json, false);
      case UINT64, FIXED64 -> number(field, json, true);
      case INT32, SINT32, SFIXED32, UINT32, FIXED32 -> smallNumber(field, json);
      case BOOL -> json.getBooleanValue();
      case STRING -> text(field, json);
      case BYTES -> bytes(field, json);
      case ENUM -> enumValue(field, json);
      default -> throw new IllegalStateException("etcd's API has no field like " + field);
    };
  }

  private static long number(FieldDescriptor field, JsonParser json, boolean isUnsigned)
      throws IOException {
    String digits = json.currentToken().isNumeric() ? json.getText() : text(field, json);
    boolean isPlain = digits.chars().noneMatch(c -> c == '.' || c == 'e' || c == 'E');
    try {
      if (digits.length() > NUMBER_LENGTH_MAX) {
        throw new NumberFormatException();
      }
      if (!isPlain) {
        return new BigDecimal(digits).longValueExact();
      }
      return isUnsigned ? Long.parseUnsignedLong(digits) : Long.parseLong(digits);
    } catch (NumberFormatException | ArithmeticException e) {
      throw new JsonParseException(json, field.getName() + " is not a 64-bit integer", e);
    }
  }

  private static int smallNumber(FieldDescriptor field, JsonParser json) throws IOException {
    long number = number(field, json, false);
    if ((int) number != number) {
      throw new JsonParseException(json, field.getName() + " is not a 32-bit integer");
    }
    return (int) number;
  }

  private static String text(FieldDescriptor field, JsonParser json) throws IOException {
    if (!json.hasToken(JsonToken.VALUE_STRING)) {
      throw new JsonParseException(json, field.getName() + " has a value of the wrong type");
    }
    return json.getText();
  }

  private static ByteString bytes(FieldDescriptor field, JsonParser json) throws IOException {
    String text = text(field, json);
    boolean isUrlSafe = text.indexOf('-') >= 0 || text.indexOf('_') >= 0;
    Base64.Decoder decoder = isUrlSafe ? Base64.getUrlDecoder() : Base64.getDecoder();
    try {
      return UnsafeByteOperations.unsafeWrap(decoder.decode(text));
    } catch (IllegalArgumentException e) {
      throw new JsonParseException(json, field.getName() + " is not valid base64", e);
    }
  }

  private static EnumValueDescriptor enumValue(FieldDescriptor field, JsonParser json)
      throws IOException {
    if (json.currentToken().isNumeric()) {
      return field.getEnumType().findValueByNumberCreatingIfUnknown(smallNumber(field, json));
    }
    EnumValueDescriptor value = field.getEnumType().findValueByName(text(field, json));
    if (value == null) {
      throw new JsonParseException(json, field.getName() + " has an unknown enum value");
    }
    return value;
  }
}
