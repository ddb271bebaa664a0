package io.leasehold.client;

/** Does the work of one partition while this instance owns it. */
@FunctionalInterface
public interface PartitionConsumer {
  /**
   * Consumes one partition on a dedicated thread. Return when {@link Hold#isHandOverRequested} is
   * true or the thread is interrupted. The thread is interrupted one second after a hand-over
   * request, or as soon as the hold is at risk.
   *
   * <p>The partition is released only after this method returns. If it returns or throws while this
   * instance still owns the partition, it is called again one second later.
   *
   * @param partition from 0 to the number of partitions - 1
   */
  void consume(int partition, Hold hold) throws Exception;
}
