package io.leasehold.harness;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Marks a test with the tag {@code tools} in a subclass of {@link OnEachServer}. When JUnit selects
 * a single test of a parameterized class, it drops the tags of the class, so CI could not repeat
 * it.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@Test
@Tag("tools")
public @interface WithTools {}
