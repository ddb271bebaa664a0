package io.leasehold.server.insight.holders;

import io.leasehold.api.partition.PartitionMap;
import io.leasehold.api.v1.PartitionSet;
import io.leasehold.api.v1.PartitionsRequest;
import io.leasehold.api.v1.PartitionsResponse;
import io.leasehold.core.command.HandOverRecord;
import io.leasehold.core.key.ByteArray;
import io.leasehold.core.key.KeyBounds;
import io.leasehold.core.key.KeyReadTransaction;
import io.leasehold.core.lease.Lease;
import io.leasehold.core.text.Words;
import io.leasehold.raft.ReplicatedState;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Answers one call of the RPC Partitions: reports which instance holds each partition, and which
 * should. One thread.
 */
final class PartitionsQuery {
  /** Bounds the keys and values that one call reads. */
  private static final int BYTES_MAX = 16 << 20;

  /** Counts for each partition, since one without a key causes work too. */
  private static final long PARTITION_BYTES = 16;

  /** Bounds the response, which repeats the names of instances. */
  private static final int INSTANCE_NAME_LENGTH_MAX = 128;

  static final ByteArray INSTANCE_VALUE = ByteArray.utf8("partitions=");

  private final ReplicatedState state;
  private final KeyReadTransaction view;
  private final Visibility visibility;
  private long bytesLeft = BYTES_MAX;

  PartitionsQuery(ReplicatedState state, KeyReadTransaction view, Visibility visibility) {
    this.state = state;
    this.view = view;
    this.visibility = visibility;
  }

  /** Describes one name, or all in brief if the request has none. */
  PartitionsResponse.Builder answer(PartitionsRequest request, NameCountCache counts) {
    String wanted = request.getName();
    boolean isList = wanted.isEmpty();
    PartitionsResponse.Builder response =
        PartitionsResponse.newBuilder().setIsFiltered(isList && !visibility.seesAllKeys());
    List<String> names =
        !isList
            ? List.of(wanted)
            : request.getFromCount()
                ? counts.get(view, visibility, true).count().partitionSets()
                : PartitionSetNames.of(view, visibility);
    for (String name : names.stream().limit(PartitionSetNames.NAMES_MAX).toList()) {
      PartitionSet.Builder set = describe(name, read(name));
      if (set.getCount() > 0) {
        response.addSets(isList ? set.clearInstances().clearMoves() : set);
      }
    }
    return response.setIsPartial(bytesLeft < 0 || names.size() > PartitionSetNames.NAMES_MAX);
  }

  private PartitionMap read(String name) {
    List<PartitionMap.Entry> entries = new ArrayList<>();
    for (String kind : List.of(PartitionMap.INSTANCES, PartitionMap.LOCKS)) {
      view.forEach(
          KeyBounds.prefix(ByteArray.utf8(name + "/" + kind)),
          view.revision(),
          one -> {
            bytesLeft -= one.key().length() + one.value().length();
            return bytesLeft >= 0
                && entries.add(
                    new PartitionMap.Entry(
                        text(one.key()).substring(name.length() + 1),
                        text(one.value()),
                        one.leaseId(),
                        one.createRevision()));
          });
    }
    PartitionMap map = new PartitionMap(entries);
    bytesLeft -= map.count() * PARTITION_BYTES;
    return map;
  }

  private PartitionSet.Builder describe(String name, PartitionMap map) {
    int away = (int) map.instances().stream().filter(one -> one.value().isAway()).count();
    PartitionSet.Builder set =
        PartitionSet.newBuilder()
            .setName(name)
            .setCount(map.count())
            .setPresent(map.instances().size() - away)
            .setAway(away)
            .setRefused(map.refused().size());
    Map<Long, PartitionSet.Instance.Builder> byLease = new HashMap<>();
    map.instances().forEach(one -> byLease.put(one.leaseId(), add(set, one)));
    map.refused().forEach(one -> byLease.putIfAbsent(one.leaseId(), add(set, one)));
    Map<PartitionSet.Move, List<Integer>> moves = new LinkedHashMap<>();
    for (PartitionMap.Partition partition : map.partitions()) {
      PartitionMap.Entry holder = partition.holder();
      PartitionMap.Instance target = partition.target();
      PartitionSet.Move.Builder move = PartitionSet.Move.newBuilder();
      if (holder == null) {
        set.setUnowned(set.getUnowned() + 1);
      } else {
        if (isAsked(name, holder)) {
          set.addAsked(partition.number());
        }
        PartitionSet.Instance.Builder owner = byLease.get(holder.leaseId());
        if (owner != null) {
          owner.addHeld(partition.number());
        }
        if (target != null && target.leaseId() == holder.leaseId()) {
          continue;
        }
        set.setMoving(set.getMoving() + 1);
        move.setFrom(owner == null ? "lease " + LeasedKey.idOf(holder.leaseId()) : owner.getName());
      }
      if (target != null) {
        move.setTo(name(target)).setIsReserved(target.value().isAway());
      }
      moves.computeIfAbsent(move.build(), key -> new ArrayList<>()).add(partition.number());
    }
    moves.forEach((move, numbers) -> set.addMoves(move.toBuilder().addAllPartitions(numbers)));
    return set;
  }

  private boolean isAsked(String name, PartitionMap.Entry holder) {
    HandOverRecord request =
        state
            .locks()
            .notes()
            .of(holder.leaseId(), ByteArray.utf8(name + "/" + holder.suffix()))
            .request();
    return request != null && request.token() == holder.createRevision();
  }

  private PartitionSet.Instance.Builder add(
      PartitionSet.Builder set, PartitionMap.Instance instance) {
    Lease lease = state.leases().get(instance.leaseId());
    return set.addInstancesBuilder()
        .setDisplayName(
            lease == null ? "" : new LeasedKey(lease.id(), lease.holder(), LeasedKey.NO_KEY).name())
        .setName(name(instance))
        .setLeaseId(instance.leaseId())
        .setCount(instance.value().count())
        .setIsAway(instance.value().isAway());
  }

  private static String name(PartitionMap.Instance instance) {
    return Words.shortened(instance.name(), INSTANCE_NAME_LENGTH_MAX);
  }

  private static String text(ByteArray bytes) {
    return new String(bytes.array(), StandardCharsets.UTF_8);
  }
}
