package io.leasehold.jepsen.check;

import io.leasehold.jepsen.trace.Answer;
import io.leasehold.jepsen.trace.Op;
import io.leasehold.jepsen.trace.Request;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Extracts the keys that each recorded operation of a fault run reads and writes. */
final class Writes {
  private Writes() {}

  /** Whether the response reports a changed key. */
  static boolean changedSomething(Op op) {
    return op.request() instanceof Request.OnKeys && changed(op.answer());
  }

  private static boolean changed(@Nullable Answer answer) {
    if (answer instanceof Answer.Decided decided) {
      return decided.parts().stream().anyMatch(Writes::changed);
    }
    return answer instanceof Answer.Written
        || (answer instanceof Answer.Deleted deleted && deleted.count() > 0);
  }

  /** Visits every part of a request, in both transaction branches. */
  static void forEachPart(Request request, Consumer<Request.OnKeys> action) {
    if (request instanceof Request.Txn txn) {
      txn.then().forEach(part -> forEachPart(part, action));
      txn.otherwise().forEach(part -> forEachPart(part, action));
    } else if (request instanceof Request.OnKeys part) {
      action.accept(part);
    }
  }

  /** Visits every executed part of an answered operation, with its response. */
  static void forEachDone(Op op, BiConsumer<Request.OnKeys, Answer> action) {
    if (op.answer() != null && op.request() instanceof Request.OnKeys request) {
      forEachDone(request, op.answer(), action);
    }
  }

  private static void forEachDone(
      Request.OnKeys request, Answer answer, BiConsumer<Request.OnKeys, Answer> action) {
    if (request instanceof Request.Txn txn && answer instanceof Answer.Decided decided) {
      var branch = txn.branch(decided.succeeded());
      for (int i = 0; i < Math.min(branch.size(), decided.parts().size()); i++) {
        forEachDone(branch.get(i), decided.parts().get(i), action);
      }
    } else {
      action.accept(request, answer);
    }
  }

  /** Whether the response must reflect everything acknowledged before the request was sent. */
  static boolean isLinearizable(Op op) {
    if (op.request() instanceof Request.Range range) {
      return !range.serializable();
    }
    return op.request() instanceof Request.OnKeys;
  }
}
