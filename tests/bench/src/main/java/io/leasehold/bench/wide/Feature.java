package io.leasehold.bench.wide;

import java.util.Locale;

/** Lists the rows of the table. The drivers implement them under their labels. */
enum Feature {
  FIRST_LOCK("first lock of a new process", Input.NONE),
  LOCK("lock", Input.OTHER_LOCKS),
  ELECTION("election", Input.OTHER_LOCKS),
  RUN_ONCE("run once, with its lock", Input.OTHER_LOCKS),
  LEASE("lease", Input.OTHER_LOCKS),
  CONTENDED_LOCK("contended lock, each", Input.CALLERS, Unit.ITEM),
  LOCKS_AT_ONCE("free locks at once, each", Input.CALLERS, Unit.ITEM),
  READ_LOCK("read lock", Input.HOLDERS),
  SEMAPHORE("semaphore", Input.HOLDERS),
  SEVERAL_LOCKS("several locks, each", Input.LOCKS, Unit.ITEM),
  PUT("put", Input.VALUE),
  CONDITIONAL_PUT("get and conditional put", Input.VALUE),
  GET("get", Input.VALUE),
  PUT_WITH_TTL("put with a TTL", Input.VALUE),
  PUTS_AT_ONCE("puts at once, each", Input.PUTS, Unit.ITEM),
  LOCK_BEHIND_GETS("gets that a lock waits for", Input.GETS, Unit.SHARE),
  READ_PREFIX("read a prefix", Input.KEYS),
  VIEW_LOOKUP("lookup in a view", Input.KEYS),
  VIEW_CHANGE("put, and its change in a view", Input.KEYS),
  SERVICE_LOOKUP("lookup in a discovered service", Input.KEYS),
  REGISTER("register, discover and leave", Input.KEYS),
  LEASES_AT_REST("lease at rest, each a second", Input.LEASES, Unit.ITEM_SECOND),
  KEPT_KEYS_AT_REST("kept key at rest, each a second", Input.LEASES, Unit.ITEM_SECOND),
  LIST_LOCKS("list locks", Input.LISTED_LOCKS),
  SEARCH_LOCKS("search for a lock", Input.LISTED_LOCKS),
  WHY("explain one lock", Input.LISTED_LOCKS),
  LIST_LEASES("list leases", Input.LISTED_LOCKS),
  LIST_HOLDERS("list leases with holders", Input.LISTED_LOCKS),
  BACKUP("backup", Input.SAVED_KEYS),
  RESTORE("restore", Input.SAVED_KEYS);

  /** Selects what a cell's figures refer to. */
  enum Unit {
    /** One call. */
    CALL,
    /** One item of the input, all of which a call handles. */
    ITEM,
    /** One item of the input for one second, without any call. */
    ITEM_SECOND,
    /** The driver's total, as a share of the input's items. */
    SHARE
  }

  private final String title;
  private final Input input;
  private final Unit unit;

  Feature(String title, Input input) {
    this(title, input, Unit.CALL);
  }

  Feature(String title, Input input, Unit unit) {
    this.title = title;
    this.input = input;
    this.unit = unit;
  }

  String title() {
    return title;
  }

  Input input() {
    return input;
  }

  Unit unit() {
    return unit;
  }

  /** Returns its name on the command line and in the drivers. */
  String label() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
