package io.leasehold.conformance;

import io.leasehold.client.HandOver;
import io.leasehold.client.HandOverRequest;
import io.leasehold.client.HeldLock;
import io.leasehold.client.HeldTask;
import io.leasehold.client.Hold;
import io.leasehold.client.LeadOptions;
import io.leasehold.client.Leader;
import io.leasehold.client.LeaderView;
import io.leasehold.client.LeaseClient;
import io.leasehold.client.LeaseLostException;
import io.leasehold.client.LockHolder;
import io.leasehold.client.LockOptions;
import io.leasehold.client.Priority;
import io.leasehold.client.RunSchedule;
import io.leasehold.client.ServiceInstance;
import io.leasehold.client.ServiceRegistry;
import io.leasehold.client.ServiceView;
import io.leasehold.client.it.Candidate;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.stream.Collectors;

/** Lets the conformance suite drive the Java client. */
public final class JavaAdapter {
  // The suite cuts the links that it names, so the client must not find others.
  private final LeaseClient client =
      LeaseClient.fromEnvironment()
          .discoverMembers(System.getenv("ADAPTER_DISCOVERS") != null)
          .preferLeader(System.getenv("ADAPTER_IGNORES_LEADER") == null)
          .build();
  private final ServiceRegistry registry = client.registry();
  private final Map<String, FutureTask<Optional<Hold>>> holds = new HashMap<>();
  private final Map<String, Candidate> elections = new ConcurrentHashMap<>();
  private final Map<Hold, Future<?>> risks = new HashMap<>();
  private final Map<String, LeaderView> leaders = new HashMap<>();
  private final Map<String, ServiceView> services = new HashMap<>();
  private final Map<String, LeaderWork> leading = new HashMap<>();
  private final JavaSqlAdapter sql = new JavaSqlAdapter(this);
  private final JavaKeysAdapter keys = new JavaKeysAdapter(client);
  private CompletableFuture<String> outcome;
  private CompletableFuture<String> run;
  private ScriptInterpreter script;

  public static void main(String[] args) throws Exception {
    JavaAdapter adapter = new JavaAdapter();
    BufferedReader in =
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
    for (String line = in.readLine(); line != null; line = in.readLine()) {
      if (line.equals("script return")) {
        System.out.println("ok");
        return;
      }
      try {
        System.out.println(adapter.answer(line.split(" ", -1)));
      } catch (Exception e) {
        System.out.println(("error " + e).replace('\n', ' '));
      }
    }
    System.exit(0);
  }

  private String answer(String[] words) throws Exception {
    String name = words[1];
    switch (words[0]) {
      case "acquire" -> {
        Priority priority =
            words.length > 5
                ? Priority.of(Integer.parseInt(words[5])).after(seconds("1"))
                : Priority.NONE;
        FutureTask<Optional<Hold>> hold =
            new FutureTask<>(
                () -> acquire(words[1], words[2], seconds(words[3]), seconds(words[4]), priority));
        holds.put(words[2], hold);
        new Thread(hold).start();
      }
      case "take" -> {
        answer(new String[] {"acquire", "lock", name, words[2], "3600"});
        return Long.toString(hold(name).fencingToken());
      }
      case "release" -> {
        Optional.ofNullable(elections.remove(name)).ifPresent(Candidate::close);
        holds.remove(name).get().orElseThrow().release();
      }
      case "register" -> {
        var instance = new ServiceInstance(name, client.name(), "at " + client.name());
        var unused = registry.register(instance, seconds(words[2]));
      }
      case "state" -> {
        var hold = holds.get(name);
        return hold.isDone() ? hold.get().map(this::state).orElse("not_acquired") : "waiting";
      }
      case "ask" -> {
        HandOver request = client.handOver(name).reason(client.name());
        request = words[2].equals("0") ? request : request.within(seconds(words[2]));
        request = words.length > 3 ? request.to(words[3]) : request;
        return request.request().isTold() ? "told" : "not_told";
      }
      case "asked" -> {
        Hold hold = hold(name);
        if (!hold.isHandOverRequested()) {
          return "";
        }
        HandOverRequest request = hold.handOverRequested().get();
        return request.reason() + " " + request.within().orElse(Duration.ZERO).toSeconds();
      }
      case "once" -> {
        return once(hold(name), words[2]);
      }
      case "finish" -> {
        outcome.complete(words[2]);
        return run.get();
      }
      case "period" -> {
        return RunSchedule.every(name).runName();
      }
      case "connect", "sql", "fence", "begin", "end" -> {
        return sql.answer(words);
      }
      case "put-for",
          "put-if-missing",
          "read",
          "put-if-unchanged",
          "delete-if-unchanged",
          "keep",
          "update" -> {
        return keys.answer(words);
      }
      case "held" -> {
        return client.heldLocks(name).stream()
            .map(JavaAdapter::describe)
            .collect(Collectors.joining("; "));
      }
      case "break" -> {
        return client.breakLock(name) ? "broken" : "free";
      }
      case "lead" ->
          leading.put(name, new LeaderWork(client, name, seconds(words[2]), Path.of(words[3])));
      case "end-work" -> leading.get(name).order.set(words[2]);
      case "unlead" -> leading.remove(name).leadership.close();
      case "script" -> {
        if (name.equals("open")) {
          script = new ScriptInterpreter(Path.of(words[2]), seconds(words[3]));
        } else {
          script.answer(name, List.of(words).subList(2, words.length));
        }
      }
      case "transfer" -> transfer(name, words[2], Integer.parseInt(words[3]));
      case "put" -> hold(name).put(words[2], words[3]);
      case "get" -> {
        return client.keys().get(name).orElse("");
      }
      case "holder" -> {
        return client.holder(name).map(it -> it.name() + " " + it.fencingToken()).orElse("");
      }
      case "leader" -> {
        LeaderView view = leaders.computeIfAbsent(name, it -> client.observe(it, leader -> {}));
        return view.leader().map(Leader::value).orElse("");
      }
      case "instances" -> {
        ServiceView view = services.computeIfAbsent(name, it -> registry.discover(it, all -> {}));
        return view.instances().stream()
            .map(it -> it.id() + " " + it.value())
            .sorted()
            .collect(Collectors.joining(","));
      }
      default -> throw new IllegalArgumentException("unknown command " + words[0]);
    }
    return "ok";
  }

  private static String describe(HeldLock lock) {
    return "%s holders=%s waiters=%s permits=%s"
        .formatted(
            lock.name(), names(lock.holders()), names(lock.waiters()), names(lock.permits()));
  }

  private static String names(List<LockHolder> holders) {
    return holders.stream().map(LockHolder::name).collect(Collectors.joining(","));
  }

  private void transfer(String from, String to, int amount) throws InterruptedException {
    LockOptions options =
        LockOptions.defaults().ttl(Duration.ofMinutes(1)).maxWait(Duration.ofMinutes(1));
    client.withLocks(
        List.of(from, to),
        options,
        holds ->
            Map.of(from, -amount, to, amount)
                .forEach(
                    (account, change) -> {
                      String key = account + ".balance";
                      int balance = Integer.parseInt(client.keys().get(key).orElseThrow());
                      holds.get(account).put(key, Integer.toString(balance + change));
                    }));
  }

  private String once(Hold hold, String name) throws Exception {
    CompletableFuture<String> begun = new CompletableFuture<>();
    outcome = new CompletableFuture<>();
    HeldTask<Exception> work =
        held -> {
          begun.complete("working");
          if (!outcome.join().equals("success")) {
            throw new IllegalStateException("the job has failed");
          }
        };
    run =
        CompletableFuture.supplyAsync(
            () -> {
              try {
                return hold.once(name, work).map(it -> "skipped " + it.by()).orElse("recorded");
              } catch (Exception e) {
                return "error " + e;
              }
            });
    return (String) CompletableFuture.anyOf(begun, run).get();
  }

  Hold hold(String name) throws Exception {
    return holds.get(name).get().orElseThrow();
  }

  static Duration seconds(String word) {
    return Duration.ofMillis(Math.round(Double.parseDouble(word) * 1000));
  }

  private Optional<Hold> acquire(
      String mode, String name, Duration ttl, Duration wait, Priority priority)
      throws InterruptedException {
    return switch (mode) {
      case "lock" -> client.tryHold(name, wait, ttl);
      case "read" -> client.openSession(ttl).readWriteLock(name).tryRead(wait);
      case "write" -> client.openSession(ttl).readWriteLock(name).tryWrite(wait);
      case "permit" -> client.openSession(ttl).semaphore(name, 2).tryAcquire(wait);
      default -> {
        LeadOptions options =
            LeadOptions.defaults().ttl(ttl).value(client.name()).priority(priority);
        Candidate candidate = new Candidate(client, name, options);
        elections.put(name, candidate);
        yield candidate.nextTerm(wait);
      }
    };
  }

  private String state(Hold hold) {
    boolean isSignalled = risks.computeIfAbsent(hold, Hold::atRisk).isDone();
    String rest = " " + hold.fencingToken() + (isSignalled ? " signalled" : "");
    try {
      long unused = hold.requireHeld();
      return "alive" + rest;
    } catch (LeaseLostException e) {
      return (hold.isHeld() ? "at_risk" : "lost") + rest;
    }
  }
}
