package io.leasehold.raft.directory;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RestoredFolderTest {
  private static final List<String> FILES = List.of("member.properties", "raft/log/1", "started");

  @TempDir Path root;

  @BeforeEach
  void fill() throws IOException {
    write("lock", "held");
    write("joining", "former");
    for (String file : FILES) {
      write(file, "former");
      write("restored/" + file, "restored");
    }
    write("restored/lock", "released");
  }

  private void write(String file, String text) throws IOException {
    Path path = root.resolve(file);
    Files.createDirectories(path.getParent());
    Files.writeString(path, text);
  }

  private Map<String, String> content() throws IOException {
    Map<String, String> content = new TreeMap<>();
    try (Stream<Path> files = Files.walk(root)) {
      for (Path file : files.filter(Files::isRegularFile).toList()) {
        content.put(root.relativize(file).toString(), Files.readString(file));
      }
    }
    return content;
  }

  private void assertMoved() throws IOException {
    Map<String, String> expected =
        new TreeMap<>(Map.of("lock", "held", "former/joining", "former", "former/moved", ""));
    for (String file : FILES) {
      expected.put(file, "restored");
      expected.put("former/" + file, "former");
    }
    assertThat(content()).isEqualTo(expected);
  }

  @Test
  void discardingFollowsNoSymbolicLink() throws IOException {
    Path restored = RestoredFolder.restored(root);
    Files.createSymbolicLink(restored.resolve("link"), root.resolve("raft"));
    RestoredFolder.discard(root);
    Files.createSymbolicLink(restored, root.resolve("raft"));
    RestoredFolder.discard(root);

    assertThat(restored).doesNotExist();
    assertThat(root.resolve("raft/log/1")).hasContent("former");
  }

  @Test
  void restoredDataReplacesTheFormerData() throws IOException {
    assertThat(RestoredFolder.isBeingMoved(root)).isFalse();
    RestoredFolder.move(root);
    assertThat(RestoredFolder.isBeingMoved(root)).isFalse();
    assertMoved();
  }

  /** Each file is moved in one step, and a crash may come before any of them. */
  @Test
  void moveThatWasCutOffIsFinished() throws IOException {
    Files.createDirectories(root.resolve("former"));
    Files.move(root.resolve("member.properties"), root.resolve("former/member.properties"));
    Files.move(root.resolve("started"), root.resolve("former/started"));
    assertThat(RestoredFolder.isBeingMoved(root)).isTrue();
    assertThatThrownBy(() -> DataDirectory.open(root, "n1", 1, () -> 7))
        .isInstanceOf(DataDirectoryException.class)
        .hasMessageContaining("was interrupted");
    RestoredFolder.move(root);
    assertMoved();
  }

  @Test
  void moveThatWasCutOffInItsSecondHalfIsFinished() throws IOException {
    Files.createDirectories(root.resolve("former"));
    for (String file : List.of("member.properties", "raft", "started", "joining")) {
      Files.move(root.resolve(file), root.resolve("former").resolve(file));
    }
    write("former/moved", "");
    Files.move(root.resolve("restored/raft"), root.resolve("raft"));
    RestoredFolder.move(root);
    assertMoved();
  }

  @Test
  void restoredDataThatWasNeverMovedIsDiscarded() throws IOException {
    RestoredFolder.discard(root);
    assertThat(root.resolve("restored")).doesNotExist();
    assertThat(root.resolve("raft")).exists();
  }
}
