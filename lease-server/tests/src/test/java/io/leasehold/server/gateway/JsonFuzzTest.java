package io.leasehold.server.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.google.protobuf.ByteString;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;
import io.grpc.netty.shaded.io.netty.buffer.ByteBuf;
import io.grpc.netty.shaded.io.netty.buffer.Unpooled;
import io.grpc.netty.shaded.io.netty.buffer.UnpooledByteBufAllocator;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.TxnRequest;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.etcdserverpb.WatchRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.server.http.BodyMemory;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests JSON conversion with random messages and random corruption. {@code -Dseed} chooses another
 * run.
 */
final class JsonFuzzTest {
  private static final int ROUNDS = 2000;
  private static final int TEXT_BYTES_MAX = 1 << 20;
  private static final int DEPTH_MAX = 5;

  private static final List<Message> TYPES =
      List.of(
          TxnRequest.getDefaultInstance(),
          TxnResponse.getDefaultInstance(),
          WatchRequest.getDefaultInstance(),
          WatchResponse.getDefaultInstance(),
          RangeResponse.getDefaultInstance(),
          StatusResponse.getDefaultInstance());

  private static final BodyMemory MEMORY =
      new BodyMemory() {
        @Override
        public boolean grow(long heldBytes, long bytes) {
          return true;
        }

        @Override
        public void release(long bytes) {}
      };

  private final long seed = Long.getLong("seed", 20260802);
  private final Random random = new Random(seed);
  private final FieldNames names =
      new FieldNames(TYPES.stream().map(Message::getDescriptorForType).toList());
  private final JsonReader reader = new JsonReader(names, TEXT_BYTES_MAX);
  private final JsonWriter writer = new JsonWriter(names);

  private Message randomMessage() {
    Message.Builder message = TYPES.get(random.nextInt(TYPES.size())).newBuilderForType();
    fill(message, 0);
    return message.build();
  }

  private void fill(Message.Builder message, int depth) {
    for (FieldDescriptor field : message.getDescriptorForType().getFields()) {
      boolean isNested = field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
      if (random.nextInt(3) == 0 || (isNested && depth == DEPTH_MAX)) {
        continue;
      }
      if (field.isRepeated()) {
        for (int i = random.nextInt(3); i > 0; i--) {
          message.addRepeatedField(field, value(message, field, depth));
        }
      } else {
        message.setField(field, value(message, field, depth));
      }
    }
  }

  private Object value(Message.Builder parent, FieldDescriptor field, int depth) {
    return switch (field.getJavaType()) {
      case LONG -> random.nextInt(4) == 0 ? Long.MIN_VALUE + random.nextInt(2) : random.nextLong();
      case INT -> random.nextInt();
      case BOOLEAN -> random.nextBoolean();
      case STRING -> randomText();
      case BYTE_STRING -> ByteString.copyFrom(randomBytes());
      case ENUM -> field.getEnumType().findValueByNumberCreatingIfUnknown(random.nextInt(6));
      case MESSAGE -> {
        Message.Builder message = parent.newBuilderForField(field);
        fill(message, depth + 1);
        yield message.build();
      }
      default -> throw new AssertionError(field);
    };
  }

  private byte[] randomBytes() {
    byte[] bytes = new byte[random.nextInt(20)];
    random.nextBytes(bytes);
    return bytes;
  }

  /** Returns a text with quotes, control characters and letters of several bytes. */
  private String randomText() {
    StringBuilder text = new StringBuilder();
    for (int i = random.nextInt(10); i > 0; i--) {
      text.appendCodePoint(
          switch (random.nextInt(4)) {
            case 0 -> random.nextInt(0x20);
            case 1 -> "\"\\/{}[],:".codePointAt(random.nextInt(9));
            case 2 -> 0x1F512 + random.nextInt(9);
            default -> 'a' + random.nextInt(26);
          });
    }
    return text.toString();
  }

  private byte[] json(Message message) {
    ByteBuf json = writer.answer(message, UnpooledByteBufAllocator.DEFAULT);
    byte[] bytes = new byte[json.readableBytes()];
    json.readBytes(bytes);
    json.release();
    return bytes;
  }

  @Test
  void messagesSurviveARoundTrip() throws Exception {
    for (int i = 0; i < ROUNDS; i++) {
      Message message = randomMessage();
      byte[] json = json(message);
      assertThat(reader.read(message, new ByteArrayInputStream(json)))
          .as("seed %d: %s", seed, new String(json, StandardCharsets.UTF_8))
          .isEqualTo(message);
    }
  }

  @Test
  void damagedTextsAreReadOrRefused() throws Exception {
    int refused = 0;
    for (int i = 0; i < ROUNDS; i++) {
      Message message = randomMessage();
      byte[] json = json(message);
      for (int damages = 1 + random.nextInt(3); damages > 0; damages--) {
        json[random.nextInt(json.length)] =
            random.nextBoolean()
                ? (byte) random.nextInt()
                : (byte) "{}[]\",:0e.-\\u".charAt(random.nextInt(13));
      }
      try {
        assertThat(reader.read(message, new ByteArrayInputStream(json))).isNotNull();
      } catch (JsonProcessingException e) {
        assertThat(JsonReader.problem(e)).doesNotContain("\n");
        refused++;
      } catch (IOException | RuntimeException e) {
        throw new AssertionError(
            "seed " + seed + ": " + new String(json, StandardCharsets.ISO_8859_1), e);
      }
    }
    assertThat(refused).isBetween(ROUNDS / 10, ROUNDS);
  }

  @Test
  void objectsAreFoundHoweverTheTextIsCut() {
    for (int i = 0; i < ROUNDS / 10; i++) {
      List<String> sent = new ArrayList<>();
      ByteBuf whole = Unpooled.buffer();
      for (int objects = random.nextInt(5); objects > 0; objects--) {
        byte[] json = json(randomMessage());
        sent.add(new String(json, StandardCharsets.UTF_8));
        whole.writeBytes(json);
        whole.writeBytes(" \n\t".substring(random.nextInt(4)).getBytes(StandardCharsets.US_ASCII));
      }
      RequestBodyBuffer text = new RequestBodyBuffer(Unpooled.buffer(), TEXT_BYTES_MAX, MEMORY);
      List<String> found = new ArrayList<>();
      while (whole.isReadable()) {
        ByteBuf part = whole.readSlice(1 + random.nextInt(Math.min(50, whole.readableBytes())));
        assertThat(text.add(part)).isNull();
        takeAll(text, whole.readableBytes() == 0, found);
      }
      assertThat(found).as("seed %d", seed).isEqualTo(sent);
      text.release();
      whole.release();
    }
  }

  private static void takeAll(RequestBodyBuffer text, boolean isComplete, List<String> found) {
    ByteBuf object = text.nextObject(isComplete);
    while (object != null) {
      found.add(object.toString(StandardCharsets.UTF_8).strip());
      object = text.nextObject(isComplete);
    }
  }
}
