/**
 * Takes a cluster through a random sequence of operations, faults and mistakes, and checks its
 * promises throughout. One thread runs a sequence; classes that other threads use say so. Entry
 * class: {@link io.leasehold.jepsen.life.LifeCycleSeries}.
 */
@NullMarked
package io.leasehold.jepsen.life;

import org.jspecify.annotations.NullMarked;
