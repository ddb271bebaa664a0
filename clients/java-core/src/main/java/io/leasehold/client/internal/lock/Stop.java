package io.leasehold.client.internal.lock;

/** Lists the reasons for which guarded work is told to stop. */
public enum Stop {
  RISK("the lock is at risk"),
  ENDED("the lock was lost or released"),
  HAND_OVER("the holder was asked to hand over"),
  RESIGNED("the leader has resigned"),
  LEADERSHIP_CLOSED("the leadership is closed");

  final String text;

  Stop(String text) {
    this.text = text;
  }
}
