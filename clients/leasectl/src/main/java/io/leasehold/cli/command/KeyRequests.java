package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.api.etcdserverpb.DeleteRangeRequest;
import io.leasehold.api.etcdserverpb.PutRequest;
import io.leasehold.api.etcdserverpb.RangeRequest;
import io.leasehold.api.etcdserverpb.RangeRequest.SortOrder;
import io.leasehold.api.etcdserverpb.RangeRequest.SortTarget;
import io.leasehold.cli.flag.Flag;
import io.leasehold.cli.flag.Flags;
import io.leasehold.cli.process.RawText;
import java.util.List;
import java.util.Locale;
import java.util.function.Supplier;

/** Parses put, get and delete requests from the command line or from a transaction. */
final class KeyRequests {
  /** The smallest possible key. As a range end, it means unbounded. */
  static final ByteString NUL = ByteString.copyFrom(new byte[1]);

  static final Flag[] PUT_FLAGS = {
    Flag.text("lease", "0", "ID of the lease to attach the key to, in hexadecimal"),
    Flag.toggle("prev-kv", "print the previous key and value"),
    Flag.toggle("ignore-value", "leave the value as it is"),
    Flag.toggle("ignore-lease", "leave the lease as it is")
  };

  static final Flag[] GET_FLAGS = {
    Flag.text(
        "consistency",
        "l",
        "l for a linearizable read, or s for a serializable read, which may be stale"),
    Flag.text("order", "", "sort order: ASCEND or DESCEND"),
    Flag.text("sort-by", "", "field to sort by: CREATE, KEY, MODIFY, VALUE or VERSION"),
    Flag.number("limit", "0", "maximum number of keys; 0 for all"),
    Flag.number("rev", "0", "the revision to read; 0 for the latest"),
    Flag.toggle("prefix", "all keys with this prefix"),
    Flag.toggle("from-key", "all keys greater than or equal to the given key"),
    Flag.toggle("keys-only", "print only the keys"),
    Flag.toggle("count-only", "print how many keys there are"),
    Flag.toggle("print-value-only", "print only the values")
  };

  static final Flag[] DELETE_FLAGS = {
    Flag.toggle("prefix", "all keys with this prefix"),
    Flag.toggle("from-key", "all keys greater than or equal to the given key"),
    Flag.toggle("prev-kv", "print the keys that were deleted")
  };

  private KeyRequests() {}

  /**
   * Parses a put.
   *
   * @param input the source of the value if it is not an argument
   */
  static PutRequest put(Flags flags, Supplier<ByteString> input) {
    List<String> arguments = flags.arguments();
    boolean isValueIgnored = flags.isSet("ignore-value");
    if (arguments.isEmpty() || arguments.size() > 2) {
      throw putNeeds();
    }
    if (isValueIgnored && arguments.size() > 1) {
      throw CommandException.badArguments(
          "put command needs only 1 argument when 'ignore-value' is set");
    }
    ByteString value = ByteString.EMPTY;
    if (arguments.size() == 2) {
      value = RawText.bytes(arguments.get(1));
    } else if (!isValueIgnored) {
      value = input.get();
      if (value.isEmpty()) {
        throw putNeeds();
      }
    }
    return PutRequest.newBuilder()
        .setKey(RawText.bytes(arguments.get(0)))
        .setValue(value)
        .setPrevKv(flags.isSet("prev-kv"))
        .setIgnoreValue(isValueIgnored)
        .setIgnoreLease(flags.isSet("ignore-lease"))
        .setLease(Numbers.leaseId(flags.text("lease")))
        .build();
  }

  private static CommandException putNeeds() {
    return CommandException.badArguments(
        "put command needs 1 argument and input from stdin or 2 arguments");
  }

  /** Holds a half-open key range in wire format. */
  record Range(ByteString from, ByteString end) {
    /** Parses a range from a key, an optional end, and the prefix and from-key flags. */
    static Range of(String command, Flags flags, List<String> arguments) {
      boolean isPrefix = flags.isSet("prefix");
      boolean isFromKey = flags.isSet("from-key");
      if (isPrefix && isFromKey) {
        throw CommandException.badArguments(
            "`--prefix` and `--from-key` cannot be set at the same time, choose one");
      }
      if (arguments.isEmpty() || arguments.size() > 2) {
        throw CommandException.badArguments(
            command + " command needs one argument as key and an optional argument as range_end");
      }
      ByteString key = RawText.bytes(arguments.get(0));
      if (arguments.size() == 2) {
        if (isPrefix || isFromKey) {
          throw CommandException.badArguments(
              "too many arguments, only accept one argument when `--prefix` or `--from-key` is set");
        }
        return new Range(key, RawText.bytes(arguments.get(1)));
      }
      if (isPrefix) {
        return prefix(key);
      }
      return isFromKey
          ? new Range(key.isEmpty() ? NUL : key, NUL)
          : new Range(key, ByteString.EMPTY);
    }

    static Range prefix(ByteString prefix) {
      if (prefix.isEmpty()) {
        return new Range(NUL, NUL);
      }
      byte[] end = prefix.toByteArray();
      for (int i = end.length - 1; i >= 0; i--) {
        if (end[i] != (byte) 0xff) {
          end[i]++;
          return new Range(prefix, ByteString.copyFrom(end, 0, i + 1));
        }
      }
      return new Range(prefix, NUL);
    }
  }

  static RangeRequest get(Flags flags) {
    Range range = Range.of("get", flags, flags.arguments());
    boolean isSerializable =
        switch (flags.text("consistency")) {
          case "l" -> false;
          case "s" -> true;
          default ->
              throw new CommandException(
                  ExitCode.NOT_SUPPORTED,
                  "unknown consistency flag \"" + flags.text("consistency") + "\"");
        };
    boolean isCount = flags.isSet("count-only");
    if (isCount && flags.isSet("keys-only")) {
      throw CommandException.badArguments(
          "`--keys-only` and `--count-only` cannot be set at the same time, choose one");
    }
    SortTarget target = target(flags.text("sort-by"));
    SortOrder order = order(flags.text("order"));
    // Keys come in this order anyway.
    boolean isNatural = target == SortTarget.KEY && order == SortOrder.ASCEND;
    return RangeRequest.newBuilder()
        .setKey(range.from())
        .setRangeEnd(range.end())
        .setLimit(flags.number("limit"))
        .setRevision(flags.number("rev"))
        .setSortTarget(target)
        .setSortOrder(isNatural ? SortOrder.NONE : order)
        .setSerializable(isSerializable)
        .setKeysOnly(flags.isSet("keys-only"))
        .setCountOnly(isCount)
        .build();
  }

  private static SortTarget target(String name) {
    return switch (name.toUpperCase(Locale.ROOT)) {
      case "", "KEY" -> SortTarget.KEY;
      case "CREATE" -> SortTarget.CREATE;
      case "MODIFY" -> SortTarget.MOD;
      case "VALUE" -> SortTarget.VALUE;
      case "VERSION" -> SortTarget.VERSION;
      default -> throw new CommandException(ExitCode.NOT_SUPPORTED, "bad sort target " + name);
    };
  }

  private static SortOrder order(String name) {
    return switch (name.toUpperCase(Locale.ROOT)) {
      case "" -> SortOrder.NONE;
      case "ASCEND" -> SortOrder.ASCEND;
      case "DESCEND" -> SortOrder.DESCEND;
      default -> throw new CommandException(ExitCode.NOT_SUPPORTED, "bad sort order " + name);
    };
  }

  static DeleteRangeRequest delete(Flags flags) {
    Range range = Range.of("del", flags, flags.arguments());
    return DeleteRangeRequest.newBuilder()
        .setKey(range.from())
        .setRangeEnd(range.end())
        .setPrevKv(flags.isSet("prev-kv"))
        .build();
  }
}
