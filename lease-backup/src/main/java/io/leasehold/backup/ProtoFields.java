package io.leasehold.backup;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.UnknownFieldSet;
import java.util.List;
import java.util.Set;

/** Reads fields by number from one of etcd's internal messages, which have no classes here. */
record ProtoFields(UnknownFieldSet fields) {
  static ProtoFields parse(ByteString message) throws InvalidProtocolBufferException {
    return new ProtoFields(UnknownFieldSet.parseFrom(message));
  }

  Set<Integer> numbers() {
    return fields.asMap().keySet();
  }

  /** Returns an integer field; 0 if it is missing. */
  long number(int field) {
    List<Long> values = fields.getField(field).getVarintList();
    return values.isEmpty() ? 0 : values.get(values.size() - 1);
  }

  /** Returns a field of bytes, a string or a message; empty if it is missing. */
  ByteString bytes(int field) {
    List<ByteString> values = fields.getField(field).getLengthDelimitedList();
    return values.isEmpty() ? ByteString.EMPTY : values.get(values.size() - 1);
  }
}
