package io.leasehold.cli.command;

import com.google.protobuf.ByteString;
import io.leasehold.cli.output.GoText;
import io.leasehold.cli.process.RawText;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Refuses names outside the namespace that the environment gives the client libraries. leasectl
 * takes full names: adding the prefix would rename the locks of existing scripts, and ignoring it
 * would let two environments share them.
 *
 * @param namespace empty for none
 */
record NamespaceGuard(String namespace) {
  private static final String VARIABLE = "LEASE_CLIENT_NAMESPACE";

  /** The commands whose first argument is a name or a key. */
  private static final Set<String> NAMING =
      Set.of("lock", "elect", "hand-over", "register", "partitions", "why", "put", "get", "del");

  static NamespaceGuard of(Map<String, String> environment) {
    return new NamespaceGuard(environment.getOrDefault(VARIABLE, ""));
  }

  void check(String command, List<String> arguments) {
    if (NAMING.contains(command) && !arguments.isEmpty()) {
      String name = arguments.get(0);
      boolean isLeaseId = command.equals("why") && name.matches("[0-9a-fA-F]{12,16}");
      if (!isLeaseId) {
        check(RawText.bytes(name));
      }
    }
  }

  void check(ByteString name) {
    ByteString prefix = RawText.bytes(namespace);
    if (namespace.chars().anyMatch(Character::isISOControl)) {
      throw CommandException.badArguments(
          "%s is %s, with a control character; check the line ends of the file that sets it"
              .formatted(VARIABLE, GoText.quoted(prefix)));
    } else if (!name.startsWith(prefix)) {
      throw CommandException.badArguments(
          "%s is outside the namespace of %s, and leasectl takes full names. Write %s, or unset the variable to keep this name"
              .formatted(GoText.quoted(name), VARIABLE, GoText.quoted(prefix.concat(name))));
    }
  }
}
