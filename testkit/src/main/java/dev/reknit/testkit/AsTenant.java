package dev.reknit.testkit;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a test, with its {@code @BeforeEach} and {@code @AfterEach} methods, as a {@linkplain dev.reknit.Tenant tenant}.
 * An annotation on the test replaces one on its class.
 *
 * <pre>{@code
 * @AsTenant(value = "acme", declaredIn = Request.class)
 * }</pre>
 */
@Documented
@Inherited
@Retention(RetentionPolicy.RUNTIME)
@Target({ElementType.TYPE, ElementType.METHOD})
@ExtendWith(TenantExtension.class)
public @interface AsTenant {
    /** The tenant. */
    String value();

    /** The class that has the field of the tenant. */
    Class<?> declaredIn();
}
