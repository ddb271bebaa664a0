package io.leasehold.deploy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.ChildProcess;
import io.leasehold.harness.HostPrograms;
import io.leasehold.sockets.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that projects outside the checkout take a lock with the files of {@code make dist} alone.
 */
@Tag("long")
@Timeout(600)
final class ReleaseIT {
  @TempDir static Path directory;
  @AutoClose private static ChildProcess member;
  private static String endpoint = "";

  @BeforeAll
  static void unpackAndStart() {
    Path archive = Packages.archive(Packages.ARCHITECTURE);
    Packages.assume(archive);
    sh(
        "(cd \"$0\" && cut -c67- SHA256SUMS | tar -c -T - SHA256SUMS) | tar -x && sha256sum -c SHA256SUMS",
        Packages.DIRECTORY);
    sh(
        "cp -r \"$0\"/. . && mv project.xml pom.xml && install -D Lock.java src/main/java/Lock.java",
        SourceTree.path("tests/deploy/src/test/resources/consumer"));
    sh("install -D $0 src/test/java/$0", "KitTest.java");
    sh("tar -xf $0", archive.getFileName());
    int port = FreePorts.run(2);
    endpoint = "127.0.0.1:" + port;
    // Without a cache directory, no training outlives the test.
    member =
        ChildProcess.start(
            Map.of("XDG_CACHE_HOME", "/dev/null"),
            List.of(
                directory + "/leasehold-" + Packages.VERSION + "/leasehold-server",
                "--data-dir=" + directory + "/data",
                "--listen-client-urls=http://" + endpoint,
                "--listen-peer-urls=http://127.0.0.1:" + (port + 1),
                "--listen-metrics-urls="));
    member.awaitOutput(" ready ");
  }

  private static String sh(String script, Object argument) {
    Map<String, String> variables =
        Map.of(
            "LEASEHOLD_ENDPOINTS",
            endpoint,
            "RELEASE",
            Packages.VERSION,
            "JAVA_HOME",
            System.getProperty("java.home"));
    return HostPrograms.run(directory, variables, List.of("sh", "-c", script, argument.toString()));
  }

  private static String assertLocks(String tool, String script, String argument) {
    assumeTrue(HostPrograms.works(tool, "--version"), tool + " is not installed");
    String output = sh(script, argument);
    assertThat(output).containsPattern("token \\d+");
    return output;
  }

  /** JRaft's own POM asks for older libraries, and for a transport that we replace. */
  private static void assertKitRanWithOurLibraries(String output) {
    String shipped =
        sh(
            "cd leasehold-$RELEASE/lib && ls jraft-core-* rocksdbjni-* protobuf-java-* disruptor-*",
            "");
    assertThat(output)
        .contains("the kit ran with")
        .contains(shipped.lines().toList())
        .doesNotContain("/bolt-", "/hessian-", "/netty-all-");
  }

  @Test
  void maven() {
    String mvnw = SourceTree.path("mvnw").toString();
    String output =
        assertLocks(
            mvnw,
            "\"$0\" -B -q -Dmaven.repo.local=m2 test org.codehaus.mojo:exec-maven-plugin:3.6.2:java -Dexec.mainClass=Lock",
            mvnw);
    assertKitRanWithOurLibraries(output);
    assertThat(sh("\"$0\" -B -q -Dmaven.repo.local=m2 -P own-junit test", mvnw))
        .contains("the kit ran with", "junit-jupiter-api-5.11.4");
  }

  @Test
  void eachJarHasTheSourcesAndJavadocThatMavenCentralDemands() throws IOException {
    try (Stream<Path> files = Files.walk(directory.resolve("maven"))) {
      assertThat(files.map(Path::toString).filter(name -> name.endsWith(Packages.VERSION + ".jar")))
          .isNotEmpty()
          .allSatisfy(
              jar -> {
                assertThat(Path.of(jar.replaceFirst("\\.jar$", "-sources.jar"))).exists();
                assertThat(Path.of(jar.replaceFirst("\\.jar$", "-javadoc.jar"))).exists();
              });
    }
  }

  @Test
  void theClientsContainTheirLicences() {
    assertThat(sh("python3 -m zipfile -l *.whl", "")).contains("dist-info/LICENSE");
    assertThat(sh("tar -tf leasehold-$RELEASE.tgz", "")).contains("package/LICENSE");
    assertThat(sh("python3 -m zipfile -l maven/io/leasehold/lease-client/*/*-$RELEASE.jar", ""))
        .contains("licenses/Apache-2.0.txt", "licenses/protobuf.txt");
  }

  @Test
  void gradle() {
    assertKitRanWithOurLibraries(
        assertLocks("gradle", "gradle --no-daemon -g gradle-home $0", "run test"));
  }

  @Test
  void python() {
    assertLocks(
        "pip3",
        "pip3 install --no-index --target site *.whl && PYTHONPATH=site python3 -c \"$0\"",
"""
import leasehold
with leasehold.connect() as client, client.lock("nightly") as hold:
    print("token", hold.require())
""");
  }

  @Test
  void node() {
    assertLocks(
        "npm",
        "npm install --offline --prefix . leasehold-$RELEASE.tgz && node --input-type=module -e \"$0\"",
"""
import { connect } from "leasehold";
const client = await connect();
await client.withLock("nightly", {}, (hold) => console.log(`token ${hold.require()}`));
await client.close();
""");
  }
}
