package dev.reknit.scenarios;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.Tag;

/** Marks a test of a feature that cannot be woven into an already loaded class. The test is skipped in that mode. */
@Tag("before-loading")
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.METHOD, ElementType.TYPE})
public @interface BeforeLoading {
    /** The feature. If it concerns a member, the agent reports the reason. */
    String value();

    /** Attempts on other threads. */
    String STAGE = "a method that returns a stage";

    /** Attempts on another thread than their caller's. */
    String ELSEWHERE = "a method whose attempts are abandoned";

    /** Attempts that may be skipped. */
    String EXCLUSIVE = "a method with a lock or for leaders";

    /** A monitor held while waiting. */
    String MONITOR = "a synchronized method with a policy about attempts";

    /** Instances already exist. */
    String FIELD = "a redundant field";

    /** Durable classes need additional members. */
    String DURABLE = "a class whose objects outlive the process";

    /** Mixing two copies of the runtime would mix two kinds of gates. */
    String COPY = "a class whose loader has a copy of Reknit's classes of its own";
}
