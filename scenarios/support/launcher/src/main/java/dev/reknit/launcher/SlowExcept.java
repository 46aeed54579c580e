package dev.reknit.launcher;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Leaves the cases of a parameterized test to {@code -Pslow}, except for the given ones. The property
 * {@code reknit.sweeps} runs them too, at their usual sizes. The tests of earlier releases do not count this annotation
 * as an edit.
 *
 * <p>{@code .ci/slow} divides the cases of such a test among its shares. Any other test method stays in one share.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(SlowCases.class)
public @interface SlowExcept {
    /** The numbers of the cases that always run, counted from 1. The test fails if one of them does not exist. */
    int[] value();
}
