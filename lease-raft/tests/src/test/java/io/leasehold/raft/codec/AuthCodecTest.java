package io.leasehold.raft.codec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.leasehold.core.auth.AuthChange;
import io.leasehold.core.auth.AuthMode;
import io.leasehold.core.auth.Limit;
import io.leasehold.core.auth.Permission;
import io.leasehold.core.command.ClientIdentity;
import io.leasehold.core.command.Command;
import io.leasehold.core.command.LoggedCommand;
import io.leasehold.core.command.RequestId;
import io.leasehold.core.key.ByteArray;
import io.leasehold.raft.proto.v1.ChangeAuthRecord;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class AuthCodecTest {
  private static final ByteArray KEY = ByteArray.wrap(new byte[] {0, (byte) 0xff, 7});
  private static final ByteArray OPEN_END = ByteArray.wrap(new byte[1]);

  private static List<AuthChange> everyChange() {
    List<AuthChange> changes = new ArrayList<>();
    changes.add(new AuthChange.Enable(AuthMode.ON, KEY));
    changes.add(new AuthChange.Enable(AuthMode.REPORT_ONLY, KEY));
    changes.add(new AuthChange.Disable());
    changes.add(new AuthChange.AddUser("größe", "$2a$10$x"));
    changes.add(new AuthChange.AddUser("", ""));
    changes.add(new AuthChange.DeleteUser("a"));
    changes.add(new AuthChange.ChangePassword("a", "$2a$10$y"));
    changes.add(new AuthChange.GrantRole("a", "r"));
    changes.add(new AuthChange.RevokeRole("a", "r"));
    changes.add(new AuthChange.AddRole(""));
    changes.add(new AuthChange.DeleteRole("r"));
    for (Permission.Kind kind : Permission.Kind.values()) {
      changes.add(new AuthChange.GrantPermission("r", new Permission(kind, KEY, OPEN_END)));
    }
    changes.add(new AuthChange.RevokePermission("r", KEY, ByteArray.EMPTY));
    for (Limit.Kind kind : Limit.Kind.values()) {
      changes.add(new AuthChange.SetLimit(new Limit(kind, KEY, Long.MAX_VALUE)));
      changes.add(new AuthChange.RemoveLimit(kind, ByteArray.EMPTY));
    }
    return changes;
  }

  @Test
  void everyChangeIsReadAsItWasWritten() throws CorruptEntryException {
    ClientIdentity client = new ClientIdentity("root", "10.0.0.1:7");
    List<LoggedCommand> commands =
        everyChange().stream()
            .map(
                change -> new LoggedCommand(RequestId.NONE, client, new Command.ChangeAuth(change)))
            .toList();
    assertThat(EntryCodec.decode(EntryCodec.encode(commands))).isEqualTo(commands);
    assertThat(everyChange().stream().map(Object::getClass).distinct())
        .hasSize(AuthChange.class.getPermittedSubclasses().length);
  }

  @Test
  void changeOfANewerVersionFailsDecoding() {
    assertThatThrownBy(() -> AuthCodec.change(ChangeAuthRecord.getDefaultInstance()))
        .isInstanceOf(CorruptEntryException.class)
        .hasMessageContaining("newer version");
  }
}
