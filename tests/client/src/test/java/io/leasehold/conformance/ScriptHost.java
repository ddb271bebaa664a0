package io.leasehold.conformance;

import io.leasehold.conformance.Adapter.Language;
import io.leasehold.harness.LoopbackCluster;
import java.util.List;
import java.util.Map;

/** Holds an adapter's process that runs scripts, and its network. */
record ScriptHost(ScriptHost.Api api, Adapter adapter, Network network) implements AutoCloseable {
  /** Lists the clients' APIs, each of which delivers a stop in its own way. */
  enum Api {
    JAVA,
    PYTHON,
    ASYNCIO,
    NODE;

    /** Returns whether a stop also reaches work that never checks for it. */
    boolean interrupts() {
      return this == JAVA || this == ASYNCIO;
    }
  }

  static ScriptHost start(Api api, LoopbackCluster cluster) {
    Language language =
        switch (api) {
          case JAVA -> Language.java();
          case PYTHON, ASYNCIO -> Language.python(Adapter.CLIENTS);
          case NODE -> Language.node(Adapter.CLIENTS);
        };
    Map<String, String> variables =
        switch (api) {
          case JAVA ->
              Map.of(
                  "JAVA_TOOL_OPTIONS",
                  "-Dslf4j.provider=" + WarningsOnStandardError.class.getName());
          case ASYNCIO -> Map.of("ADAPTER_USES_ASYNCIO", "true");
          case PYTHON, NODE -> Map.of();
        };
    Network network = new Network(List.of(cluster.members()));
    String role = api == Api.ASYNCIO ? "asyncio" : "script";
    return new ScriptHost(
        api, new Adapter(language, role, network.endpoints(), variables), network);
  }

  @Override
  public void close() {
    adapter.close();
    network.close();
  }
}
