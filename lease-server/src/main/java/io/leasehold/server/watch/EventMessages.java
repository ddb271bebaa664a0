package io.leasehold.server.watch;

import io.leasehold.api.mvccpb.Event;
import io.leasehold.core.key.KeyEvent;
import io.leasehold.core.key.VersionedKeyValue;
import io.leasehold.server.keys.KeyValueMessage;
import org.jspecify.annotations.Nullable;

/**
 * Converts key changes to etcd's watch events. Keys and values are shared, not copied: they are
 * never modified.
 */
final class EventMessages {
  private EventMessages() {}

  /**
   * @param previous the key before the change, if requested and the key existed
   */
  static Event of(KeyEvent event, @Nullable VersionedKeyValue previous) {
    Event.Builder message = Event.newBuilder();
    if (event instanceof KeyEvent.Put put) {
      message.setType(Event.EventType.PUT).setKv(KeyValueMessage.of(put.keyValue()));
    } else {
      message
          .setType(Event.EventType.DELETE)
          .setKv(
              io.leasehold.api.mvccpb.KeyValue.newBuilder()
                  .setKey(KeyValueMessage.field(event.key()))
                  .setModRevision(event.revision()));
    }
    if (previous != null) {
      message.setPrevKv(KeyValueMessage.of(previous));
    }
    return message.build();
  }
}
