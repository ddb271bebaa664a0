package io.leasehold.jepsen.cluster;

/**
 * Describes the loss, bandwidth and delay of a link between members.
 *
 * @param lossPercent share of packets dropped
 * @param kilobitsPerSecond bandwidth; 0 for unlimited
 * @param delayMillis added to each packet, each way
 * @param jitterMillis maximum further delay; packet order is preserved
 */
public record LinkQuality(
    int lossPercent, int kilobitsPerSecond, int delayMillis, int jitterMillis) {
  /** As it should be. */
  public static final LinkQuality WHOLE = new LinkQuality(0, 0, 0, 0);

  public LinkQuality {
    if (lossPercent < 0 || lossPercent > 100) {
      throw new IllegalArgumentException("lossPercent " + lossPercent + ": choose one up to 100");
    }
    if (kilobitsPerSecond < 0 || delayMillis < 0 || jitterMillis < 0) {
      throw new IllegalArgumentException("a link's figures are not negative");
    }
  }

  public static LinkQuality losing(int percent) {
    return new LinkQuality(percent, 0, 0, 0);
  }

  public static LinkQuality slow(int kilobitsPerSecond) {
    return new LinkQuality(0, kilobitsPerSecond, 0, 0);
  }

  public static LinkQuality delayed(int millis, int jitterMillis) {
    return new LinkQuality(0, 0, millis, jitterMillis);
  }

  @Override
  public String toString() {
    StringBuilder text = new StringBuilder();
    if (lossPercent > 0) {
      text.append(lossPercent).append(" % lost ");
    }
    if (kilobitsPerSecond > 0) {
      text.append(kilobitsPerSecond).append(" kbit/s ");
    }
    if (delayMillis + jitterMillis > 0) {
      text.append(delayMillis)
          .append(" to ")
          .append(delayMillis + jitterMillis)
          .append(" ms late ");
    }
    return text.isEmpty() ? "whole" : text.toString().strip();
  }
}
