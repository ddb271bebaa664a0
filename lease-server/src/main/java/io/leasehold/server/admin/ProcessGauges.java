package io.leasehold.server.admin;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Registers the {@code process_*} metrics that Prometheus's own clients export, as etcd's does. */
final class ProcessGauges {
  /** Linux only. */
  private static final Path STATUS = Path.of("/proc/self/status");

  /** Meters hold their source weakly. */
  private static final ProcessHandle PROCESS = ProcessHandle.current();

  private ProcessGauges() {}

  /** Call after Micrometer's metrics of file descriptors are registered. */
  static void register(MeterRegistry registry) {
    FunctionCounter.builder("process.cpu", PROCESS, ProcessGauges::cpuSeconds)
        .baseUnit("seconds")
        .description("User and system CPU time.")
        .register(registry);
    alias(registry, "process.files.open", "process.open.fds", "Open file descriptors.");
    alias(registry, "process.files.max", "process.max.fds", "Limit of open file descriptors.");
    if (Files.isReadable(STATUS)) {
      memory(registry, "resident", "VmRSS");
      memory(registry, "virtual", "VmSize");
    }
  }

  private static double cpuSeconds(ProcessHandle process) {
    return process.info().totalCpuDuration().map(time -> time.toMillis() / 1000.0).orElse(0.0);
  }

  private static void alias(MeterRegistry registry, String name, String alias, String help) {
    Gauge gauge = registry.find(name).gauge();
    if (gauge != null) {
      Gauge.builder(alias, gauge::value).description(help).register(registry);
    }
  }

  private static void memory(MeterRegistry registry, String kind, String field) {
    Pattern line = Pattern.compile("(?m)^" + field + ":\\s+(\\d+) kB");
    Gauge.builder("process." + kind + ".memory", () -> bytes(line))
        .baseUnit("bytes")
        .description("Size of the process's " + kind + " memory.")
        .register(registry);
  }

  private static double bytes(Pattern line) {
    try {
      Matcher found = line.matcher(Files.readString(STATUS, StandardCharsets.ISO_8859_1));
      return found.find() ? Double.parseDouble(found.group(1)) * 1024 : Double.NaN;
    } catch (IOException e) {
      return Double.NaN;
    }
  }
}
