package io.leasehold.cli.output;

import com.google.protobuf.ByteString;
import com.google.protobuf.Message;
import io.leasehold.api.etcdserverpb.AlarmResponse;
import io.leasehold.api.etcdserverpb.DeleteRangeResponse;
import io.leasehold.api.etcdserverpb.HashKVResponse;
import io.leasehold.api.etcdserverpb.LeaseGrantResponse;
import io.leasehold.api.etcdserverpb.LeaseKeepAliveResponse;
import io.leasehold.api.etcdserverpb.LeaseLeasesResponse;
import io.leasehold.api.etcdserverpb.LeaseRevokeResponse;
import io.leasehold.api.etcdserverpb.LeaseTimeToLiveResponse;
import io.leasehold.api.etcdserverpb.MemberListResponse;
import io.leasehold.api.etcdserverpb.MoveLeaderResponse;
import io.leasehold.api.etcdserverpb.PutResponse;
import io.leasehold.api.etcdserverpb.RangeResponse;
import io.leasehold.api.etcdserverpb.StatusResponse;
import io.leasehold.api.etcdserverpb.TxnResponse;
import io.leasehold.api.etcdserverpb.WatchResponse;
import io.leasehold.api.v1.VersionResponse;
import io.leasehold.backup.FileStatus;
import io.leasehold.cli.flag.Durations;
import java.util.List;
import java.util.function.BiConsumer;

/** Prints each response as one line of JSON, with exactly etcdctl's fields. */
public final class JsonPrinter implements Printer {
  private static ByteString line(GoJson json) {
    return Text.of(json + "\n");
  }

  private static ByteString whole(Message answer) {
    return line(new GoJson().message(answer));
  }

  /** Opens an object that begins with a header's fields, as Go embeds them. */
  private static GoJson headed(Message header) {
    return new GoJson().open('{').fields(header);
  }

  @Override
  public ByteString granted(LeaseGrantResponse answer) {
    return line(
        headed(answer.getHeader())
            .field("ID", answer.getID())
            .field("TTL", answer.getTTL())
            .field("Error", answer.getError())
            .close('}'));
  }

  @Override
  public ByteString revoked(long id, LeaseRevokeResponse answer) {
    return whole(answer);
  }

  @Override
  public ByteString kept(LeaseKeepAliveResponse answer) {
    return line(
        headed(answer.getHeader())
            .field("ID", answer.getID())
            .field("TTL", answer.getTTL())
            .close('}'));
  }

  @Override
  public ByteString timeToLive(LeaseTimeToLiveResponse answer, boolean withKeys) {
    GoJson json =
        headed(answer.getHeader())
            .field("id", answer.getID())
            .field("ttl", answer.getTTL())
            .field("granted-ttl", answer.getGrantedTTL())
            .name("keys");
    if (answer.getKeysCount() == 0) {
      json.value(null);
    } else {
      json.open('[');
      answer.getKeysList().forEach(json::value);
      json.close(']');
    }
    return line(json.close('}'));
  }

  @Override
  public ByteString leases(LeaseLeasesResponse answer) {
    GoJson json = headed(answer.getHeader()).name("leases").open('[');
    answer.getLeasesList().forEach(lease -> json.open('{').field("id", lease.getID()).close('}'));
    return line(json.close(']').close('}'));
  }

  @Override
  public ByteString put(PutResponse answer) {
    return whole(answer);
  }

  @Override
  public ByteString found(RangeResponse answer) {
    return whole(answer);
  }

  @Override
  public ByteString counted(RangeResponse answer) {
    return whole(answer);
  }

  @Override
  public ByteString deleted(DeleteRangeResponse answer) {
    return whole(answer);
  }

  @Override
  public ByteString transaction(TxnResponse answer) {
    return whole(answer);
  }

  @Override
  public ByteString watched(WatchResponse answer) {
    GoJson json = new GoJson().open('{').name("Header").message(answer.getHeader());
    json.name("Events").open('[');
    answer.getEventsList().forEach(json::message);
    return line(
        json.close(']')
            .field("CompactRevision", answer.getCompactRevision())
            .field("Canceled", answer.getCanceled())
            .field("Created", answer.getCreated())
            .close('}'));
  }

  @Override
  public ByteString members(MemberListResponse answer) {
    return whole(answer);
  }

  /** An array with an object for each endpoint. */
  private static <E> ByteString each(List<E> all, BiConsumer<GoJson, E> fields) {
    GoJson json = new GoJson().open('[');
    for (E one : all) {
      json.open('{');
      fields.accept(json, one);
      json.close('}');
    }
    return line(json.close(']'));
  }

  private static <A extends Message> ByteString answers(List<EndpointAnswer<A>> all, String name) {
    return each(
        all,
        (json, one) -> json.field("Endpoint", one.endpoint()).name(name).message(one.answer()));
  }

  @Override
  public ByteString statuses(List<EndpointAnswer<StatusResponse>> all) {
    return answers(all, "Status");
  }

  @Override
  public ByteString versions(List<EndpointAnswer<VersionResponse>> all) {
    return answers(all, "Versions");
  }

  @Override
  public ByteString hashes(List<EndpointAnswer<HashKVResponse>> all) {
    return answers(all, "HashKV");
  }

  @Override
  public ByteString healths(List<EndpointHealth> all) {
    return each(
        all,
        (json, one) -> {
          json.field("endpoint", one.endpoint()).field("health", one.isHealthy());
          json.field("took", Durations.text(one.took()));
          if (!one.isHealthy()) {
            json.field("error", one.error());
          }
        });
  }

  @Override
  public ByteString alarms(AlarmResponse answer) {
    return whole(answer);
  }

  @Override
  public ByteString backup(FileStatus status) {
    return line(
        new GoJson()
            .open('{')
            .field("hash", Integer.toUnsignedLong(status.hash()))
            .field("revision", status.revision())
            .field("totalKey", status.entries())
            .field("totalSize", status.bytes())
            .close('}'));
  }

  @Override
  public ByteString response(Message answer, String simple) {
    return whole(answer);
  }

  @Override
  public ByteString leaderMoved(long from, long to, MoveLeaderResponse answer) {
    return whole(answer);
  }
}
