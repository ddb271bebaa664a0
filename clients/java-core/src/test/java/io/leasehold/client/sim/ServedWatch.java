package io.leasehold.client.sim;

import io.leasehold.api.etcdserverpb.WatchCreateRequest;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.mvccpb.Event;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyEvent;

/** Sends the events of one watch from the state machine's history, one revision a message. */
final class ServedWatch implements SimulatedMember.Subscription {
  final long id;
  private final SimulatedMember member;
  private final SimulatedMember.Peer peer;
  private final KeyBounds range;
  private long next;

  ServedWatch(
      SimulatedMember member, SimulatedMember.Peer peer, long id, WatchCreateRequest request) {
    this.id = id;
    this.member = member;
    this.peer = peer;
    range = KeyCalls.bounds(request.getKey(), request.getRangeEnd());
    next =
        request.getStartRevision() == 0
            ? member.machine.revision() + 1
            : request.getStartRevision();
    peer.send(response().setCreated(true).build());
  }

  private WatchResponse.Builder response() {
    return WatchResponse.newBuilder().setHeader(member.header()).setWatchId(id);
  }

  @Override
  public boolean publish() {
    long compacted = member.store.keys().compactedRevision();
    if (next < compacted) {
      peer.send(response().setCanceled(true).setCompactRevision(compacted).build());
      return false;
    }
    for (; next <= member.machine.revision(); next++) {
      WatchResponse.Builder response = response();
      member
          .store
          .keys()
          .forEachEvent(
              next,
              next,
              event -> {
                if (range.contains(event.key())) {
                  add(event, response.addEventsBuilder());
                }
                return true;
              });
      if (response.getEventsCount() > 0) {
        peer.send(response.build());
      }
    }
    return true;
  }

  private static void add(KeyEvent event, Event.Builder message) {
    if (event instanceof KeyEvent.Put put) {
      message.setKv(KeyCalls.message(put.keyValue()));
    } else {
      message
          .setType(Event.EventType.DELETE)
          .getKvBuilder()
          .setKey(KeyCalls.field(event.key()))
          .setModRevision(event.revision());
    }
  }

  @Override
  public SimulatedMember.Peer peer() {
    return peer;
  }

  @Override
  public boolean waitsFor(ByteArray key) {
    return range.contains(key);
  }

  @Override
  public boolean isWatch() {
    return true;
  }
}
