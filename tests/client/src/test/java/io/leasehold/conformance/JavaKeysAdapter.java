package io.leasehold.conformance;

import static io.leasehold.conformance.JavaAdapter.seconds;

import io.leasehold.client.Bytes;
import io.leasehold.client.Condition;
import io.leasehold.client.KeyEntry;
import io.leasehold.client.KeyRange;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.Operation;
import io.leasehold.client.Operation.Delete;
import io.leasehold.client.Operation.Put;
import io.leasehold.client.Registration;
import io.leasehold.client.Txn;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;

/** Runs the commands of {@link JavaAdapter} that write keys without a lock. */
final class JavaKeysAdapter {
  private final LeaseClient client;
  private final Map<Bytes, KeyEntry> entries = new HashMap<>();
  private final Map<Bytes, Registration> kept = new HashMap<>();

  JavaKeysAdapter(LeaseClient client) {
    this.client = client;
  }

  String answer(String[] words) {
    Bytes key = Bytes.of(words[1]);
    switch (words[0]) {
      case "put-for" -> client.keys().put(words[1], words[2], seconds(words[3]));
      case "keep" -> kept.put(key, client.keepKey(words[1], words[2], seconds(words[3])));
      case "update" -> kept.get(key).update(words[2]);
      case "read" -> {
        Optional<KeyEntry> entry = client.keys().get(key);
        entries.put(key, entry.orElse(null));
        return entry.map(found -> found.value().text()).orElse("");
      }
      case "put-if-missing" -> {
        long lease = words.length > 3 ? client.leases().grant(seconds(words[3])).id() : 0;
        String answer = commit(Condition.missing(key), new Put(key, Bytes.of(words[2]), lease));
        if (lease != 0 && answer.equals("unchanged")) {
          client.leases().revoke(lease);
        }
        return answer;
      }
      case "put-if-unchanged" -> {
        return commit(unchanged(key), new Put(key, Bytes.of(words[2]), 0));
      }
      case "delete-if-unchanged" -> {
        return commit(unchanged(key), new Delete(KeyRange.of(key)));
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
    return "ok";
  }

  private Condition unchanged(Bytes key) {
    return Condition.modifiedAt(key, entries.get(key).modRevision());
  }

  private String commit(Condition condition, Operation write) {
    return client.keys().commit(Txn.when(condition).then(write)).succeeded()
        ? "changed"
        : "unchanged";
  }
}
