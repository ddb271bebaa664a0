package io.leasehold.jepsen.life;

import java.util.function.BooleanSupplier;

/**
 * Describes one kind of step of a life-cycle run.
 *
 * @param weight how often it is drawn, relative to the other steps that are possible
 */
record Step(String name, int weight, BooleanSupplier isPossible, Runnable action) {}
