package io.leasehold.jepsen.workload;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.RecordedKeyValue;
import io.leasehold.jepsen.trace.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Appends to one or more lists in transactions that succeed only if no other client appended
 * meanwhile.
 */
final class TxnAppend implements Workload {
  private static final int CLIENTS = 6;
  private static final int LISTS_AT_A_TIME = 5;
  private static final int TURNS_OF_A_GENERATION = 200;

  @Override
  public void begin(WorkloadContext context) {
    AtomicLong turns = new AtomicLong();
    context.startClients(CLIENTS, "appender", client -> append(client, turns));
    context.startPinnedClients("appender", client -> append(client, turns));
  }

  private static void append(WorkloadClient client, AtomicLong turns) throws InterruptedException {
    long generation = turns.getAndIncrement() / TURNS_OF_A_GENERATION;
    int first = client.random().nextInt(LISTS_AT_A_TIME);
    int lists = client.between(1, 3);
    List<String> keys = new ArrayList<>();
    List<Request.OnKeys> reads = new ArrayList<>();
    for (int i = 0; i < lists; i++) {
      String key = "append/" + generation + "/" + (first + i) % LISTS_AT_A_TIME;
      keys.add(key);
      reads.add(Request.Range.of(key));
    }
    var read = client.call(Request.Txn.of(reads));
    if (read.answer() instanceof Answer.Decided decided) {
      List<Request.Guard> guards = new ArrayList<>();
      List<Request.OnKeys> writes = new ArrayList<>();
      for (int i = 0; i < lists; i++) {
        List<RecordedKeyValue> found = ((Answer.Ranged) decided.parts().get(i)).found();
        String before = found.isEmpty() ? "" : found.get(0).value() + ",";
        guards.add(
            Request.Guard.modified(
                keys.get(i),
                Request.Relation.EQUAL,
                found.isEmpty() ? 0 : found.get(0).modRevision()));
        writes.add(new Request.Put(keys.get(i), before + client.context().value(), 0, false));
      }
      client.call(new Request.Txn(guards, writes, reads));
    }
    client.sleepAbout(50);
  }

  @Override
  public Map<String, Double> minimumsPerSecond() {
    return Map.of("ops ok", 30.0);
  }
}
