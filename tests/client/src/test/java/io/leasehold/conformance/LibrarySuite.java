package io.leasehold.conformance;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.leasehold.harness.HostPrograms;
import io.leasehold.harness.LoopbackCluster;
import io.leasehold.harness.SqlServer;
import java.util.List;
import java.util.Map;

/** Runs a client's own tests of the database libraries that it supports. */
record LibrarySuite(String client, String command) {
  private static final String PYTEST =
      Adapter.PYTHON
          + " -B -m pytest -p no:cacheprovider -p leasehold.pytest_plugin tests/databases";

  private static final String NODE_TEST =
      "node --test --test-concurrency=1 test/databases.test.js test/adapters.test.js"
          + " test/conflicts.test.js test/order.test.js";

  /** Returns the suites of Python and Node, or skips the test if their packages are missing. */
  static List<LibrarySuite> all() {
    return of(PYTEST, NODE_TEST + " test/libraries.test.js");
  }

  /** As {@link #all}, without the cases of tests/library-cases.tsv. */
  static List<LibrarySuite> quick() {
    return of(PYTEST + " --ignore tests/databases/test_libraries.py", NODE_TEST);
  }

  private static List<LibrarySuite> of(String python, String node) {
    return Adapter.Language.scripted().stream()
        .map(Adapter.Language::name)
        .map(name -> new LibrarySuite(name, name.equals("python") ? python : node))
        .toList();
  }

  static LibrarySuite withSqlAlchemy2() {
    assumeTrue(
        System.getenv("LEASE_TEST_SQLALCHEMY_2") != null,
        "needs SQLAlchemy 2, as .ci/install.sh provides it");
    return new LibrarySuite("python", "PYTHONPATH=$LEASE_TEST_SQLALCHEMY_2 " + PYTEST);
  }

  void run(LoopbackCluster cluster, SqlServer database) {
    Map<String, String> variables =
        Map.of("LEASE_TEST_ENDPOINTS", cluster.endpoints(), "LEASE_TEST_DATABASES", database.url());
    System.out.println(
        HostPrograms.run(Adapter.CLIENTS.resolve(client), variables, List.of("sh", "-c", command)));
  }
}
