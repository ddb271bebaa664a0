package io.leasehold.raft.storage.rows;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.state.LockNote;
import io.leasehold.raft.proto.v1.LockNoteRow;
import io.leasehold.raft.storage.db.DamagedValueException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/** Encodes the rows of {@link LockNote}s. Stateless. */
public final class LockNoteRows {
  private static final int PREFIX_BYTES = 1 + Long.BYTES;

  private LockNoteRows() {}

  public static byte[] key(LockNote note) {
    return ByteBuffer.allocate(PREFIX_BYTES + note.key().length())
        .put(StateCodec.KIND_LOCK_NOTE)
        .putLong(note.leaseId())
        .put(note.key().array())
        .array();
  }

  public static byte[] value(LockNote note) {
    LockNoteRow.Builder row =
        LockNoteRow.newBuilder()
            .setPriority(note.priority())
            .setFirstToken(note.firstToken())
            .setFrontOf(ByteString.copyFrom(note.frontOf().array()));
    HandOverRecord request = note.request();
    if (request != null) {
      row.setAskedToken(request.token())
          .setReason(request.reason())
          .setByUser(request.by().user())
          .setByAddress(request.by().address())
          .setTo(ByteString.copyFrom(request.to().array()))
          .setMillis(request.millis())
          .setWithinMillis(request.withinMillis());
    }
    return row.build().toByteArray();
  }

  public static LockNote note(byte[] key, byte[] value) {
    if (key.length < PREFIX_BYTES) {
      throw new DamagedValueException("a lock's note with a key of " + key.length + " bytes");
    }
    LockNoteRow row;
    try {
      row = LockNoteRow.parseFrom(value);
    } catch (InvalidProtocolBufferException e) {
      throw new DamagedValueException("a lock's note that cannot be read: " + e.getMessage());
    }
    return new LockNote(
        ByteBuffer.wrap(key).getLong(1),
        ByteArray.wrap(Arrays.copyOfRange(key, PREFIX_BYTES, key.length)),
        row.getPriority(),
        row.getFirstToken(),
        row.getAskedToken() == 0
            ? null
            : new HandOverRecord(
                row.getAskedToken(),
                row.getReason(),
                new ClientIdentity(row.getByUser(), row.getByAddress()),
                ByteArray.wrap(row.getTo().toByteArray()),
                row.getMillis(),
                row.getWithinMillis()),
        ByteArray.wrap(row.getFrontOf().toByteArray()));
  }
}
