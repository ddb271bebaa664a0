package io.leasehold.jepsen.series;

import io.leasehold.jepsen.check.Verdicts;
import java.io.IOException;
import java.nio.file.Path;

/** Supplies the steps of one run to a {@link Series}. */
public interface Trial {
  /** Names the run's directory. */
  String name();

  Verdicts execute(Path directory) throws IOException;

  /** Prints the details of a run that was not OK. Its directory stays. */
  void explain(Path directory, Verdicts verdicts) throws IOException;
}
