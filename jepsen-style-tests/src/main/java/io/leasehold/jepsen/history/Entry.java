package io.leasehold.jepsen.history;

import com.fasterxml.jackson.annotation.JsonTypeInfo;

/** Represents one line of a history. */
@JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
public sealed interface Entry
    permits Op,
        FaultWindow,
        Stall,
        Phase,
        MemberState,
        Counter,
        FencedWrite,
        WatchOpened,
        WatchAnswer,
        WatchClosed {}
