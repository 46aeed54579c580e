package dev.reknit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Declares the {@code ScopedValue<String>} or {@code ThreadLocal<String>} that holds the current tenant: the customer
 * for whom a thread works. The field must be static and final.
 *
 * <pre>{@code
 * @Tenant static final ScopedValue<String> TENANT = ScopedValue.newInstance();
 * }</pre>
 *
 * <p>The tenant follows a call to each thread on which Reknit continues it. It is stored with each workflow run and
 * each message of an outbox, and selects the limits and breakers with the scope {@link BreakerScope#TENANT}.
 *
 * <p>A tenant has 1 to 200 characters, and no control characters. It is stored without encryption, and shown to
 * operators, so it must not be a credential.
 */
@Documented
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.FIELD)
public @interface Tenant {}
