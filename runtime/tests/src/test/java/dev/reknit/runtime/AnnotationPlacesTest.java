package dev.reknit.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.testkit.ReknitTest;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

/** Where an annotation may be placed, and where its fallback is looked up. */
@ReknitTest
class AnnotationPlacesTest {
    interface Greeting {
        default String byInterface(String name) {
            return "interface " + name;
        }
    }

    static class Base {
        private String bySuperclass(String name) {
            return "superclass " + name;
        }

        String overridden(String name) {
            return "not this";
        }
    }

    /** Each method counts its attempt, and then fails. */
    @Retry(maxRetries = 1, jitter = 0)
    static class Service extends Base implements Greeting {
        int attempts;

        static String fail(Service service) {
            service.attempts++;
            throw new IllegalStateException("attempt " + service.attempts);
        }

        String byClass() {
            return fail(this);
        }

        @Retry(maxRetries = 3, jitter = 0)
        String byMethod() {
            return fail(this);
        }

        private String ofPrivate() {
            return fail(this);
        }

        @Retry(maxRetries = 2, jitter = 0)
        private String ofAnnotatedPrivate() {
            return fail(this);
        }

        @Fallback(fallbackMethod = "bySuperclass")
        String toSuperclass(String name) {
            return fail(this);
        }

        @Fallback(fallbackMethod = "byInterface")
        String toInterface(String name) {
            return fail(this);
        }

        @Fallback(fallbackMethod = "overridden")
        String toOverridden(String name) {
            return fail(this);
        }

        @Override
        String overridden(String name) {
            return "own " + name;
        }

        @Fallback(fallbackMethod = "staticFallback")
        static String ofStatic(String name) {
            return fail(new Service());
        }

        private static String staticFallback(String name, IllegalStateException failure) {
            return "static " + name + " after " + failure.getMessage();
        }
    }

    static class Sub extends Service {
        @Override
        String byClass() {
            return fail(this);
        }
    }

    @Retry(maxRetries = 2, jitter = 0)
    static class Replacing extends Service {
        @Override
        String byClass() {
            return fail(this);
        }
    }

    @Retry(maxRetries = 1, jitter = 0)
    interface Annotated {
        Object call();
    }

    static class Implementor implements Annotated {
        private final Service service = new Service();

        @Override
        public Object call() {
            return Service.fail(service);
        }
    }

    private final Service service = new Service();

    @Test
    void classAnnotated_methodIsRetried() {
        assertAttempts(service::byClass, 2);
    }

    @Test
    void bothAnnotated_methodWins() {
        assertAttempts(service::byMethod, 4);
    }

    @Test
    void classAnnotated_privateMethodIsNotGuarded() {
        assertAttempts(service::ofPrivate, 1);
    }

    @Test
    void privateMethodAnnotated_isRetried() {
        assertAttempts(service::ofAnnotatedPrivate, 3);
    }

    @Test
    void superclassAnnotated_methodOfSubclassIsRetried() {
        Service sub = new Sub();
        assertThat(catchThrowable(sub::byClass)).hasMessage("attempt 2");
    }

    @Test
    void superclassAndSubclassAnnotated_subclassWins() {
        Service sub = new Replacing();
        assertThat(catchThrowable(sub::byClass)).hasMessage("attempt 3");
    }

    @Test
    void interfaceAnnotated_methodOfTheImplementorIsRetried() {
        Implementor implementor = new Implementor();
        assertThat(catchThrowable(implementor::call)).hasMessage("attempt 2");
    }

    @Test
    void fallbackOfSuperclass_isCalled() {
        assertThat(service.toSuperclass("Ada")).isEqualTo("superclass Ada");
    }

    @Test
    void fallbackOfInterface_isCalled() {
        assertThat(service.toInterface("Ada")).isEqualTo("interface Ada");
    }

    @Test
    void fallbackOverridden_overridingOneIsCalled() {
        assertThat(service.toOverridden("Ada")).isEqualTo("own Ada");
    }

    @Test
    void staticMethod_usesOnlyItsOwnAnnotation() {
        assertThat(Service.ofStatic("Ada")).isEqualTo("static Ada after attempt 1");
    }

    @Retry(jitter = 0)
    @Retention(RetentionPolicy.RUNTIME)
    @interface Persistent {
        int priority();
    }

    /** An instance of a composed annotation, as containers use them for qualifiers. */
    private final class PersistentLiteral implements Persistent {
        @Override
        public int priority() {
            return Service.fail(service).length();
        }

        @Override
        public Class<Persistent> annotationType() {
            return Persistent.class;
        }
    }

    @Test
    void classThatImplementsAComposedAnnotation_hasNoPolicies() {
        assertAttempts(new PersistentLiteral()::priority, 1);
    }

    private void assertAttempts(ThrowingCallable call, int attempts) {
        assertThat(catchThrowable(call)).hasMessage("attempt " + attempts);
        assertThat(service.attempts).isEqualTo(attempts);
    }
}
