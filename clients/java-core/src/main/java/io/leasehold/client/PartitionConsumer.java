package io.leasehold.client;

/** Does the work of one partition while this instance owns it. */
@FunctionalInterface
public interface PartitionConsumer {
  /**
   * Consumes a partition, on a thread of its own, until {@link Hold#isHandOverRequested} or an
   * interrupt. The interrupt comes a second after that request, or when the hold is at risk.
   *
   * <p>The partition is released only after this has returned. If it returns or throws while the
   * partition stays here, it is called again a second later.
   *
   * @param partition from 0 to the number of partitions - 1
   */
  void consume(int partition, Hold hold) throws Exception;
}
