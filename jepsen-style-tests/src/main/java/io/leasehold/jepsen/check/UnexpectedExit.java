package io.leasehold.jepsen.check;

/** Records an unexpected exit of a member process. */
public record UnexpectedExit(String member, int exitCode, long atNanos) {}
