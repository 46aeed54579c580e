package dev.reknit.weaver.select;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.preset.Resilient;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A composed annotation keeps its own attributes that are named like those for the whole call. */
class UnprefixedAttributesTest {
    @Resilient
    @Retention(RetentionPolicy.RUNTIME)
    @interface Remote {
        /** In seconds, for an HTTP client. */
        long callTimeout() default 30;
    }

    /** If this attribute reached the retry, that would be an error for lack of a {@code callTimeout}. */
    @Retry
    @interface Patient {
        boolean awaitRecovery() default true;
    }

    @Resilient
    @Retention(RetentionPolicy.RUNTIME)
    @interface Batch {
        long resilientCallTimeout() default 60_000;

        boolean resilientAwaitRecovery() default true;
    }

    static class Plain {
        @Patient
        void one() {}

        @Patient
        void other() {}
    }

    interface Client {
        @Remote
        void call();
    }

    @Idempotent
    static class Prefixed {
        @Batch
        void call() {}
    }

    @Test
    void plainName_setsNothing_andIsReportedOnce() {
        assertThat(problems(Plain.class)).singleElement().satisfies(warning -> {
            assertThat(warning.code()).isEqualTo(WeaveCode.COMPOSED_ATTRIBUTE_IGNORED);
            assertThat(warning.message()).contains("Patient.awaitRecovery", "retryAwaitRecovery");
        });
    }

    @Test
    void plainNameOnAClientInterface_setsNothing_andIsReported() throws NoSuchMethodException {
        assertThat(retryOf(Client.class).callTimeout()).isZero();
        assertThat(problems(Client.class))
                .map(Problem::message)
                .singleElement()
                .asString()
                .contains("resilientCallTimeout");
    }

    @Test
    void prefixedName_setsTheAttribute() throws NoSuchMethodException {
        assertThat(retryOf(Prefixed.class).callTimeout()).isEqualTo(60_000);
        assertThat(problems(Prefixed.class)).isEmpty();
    }

    private static Retry retryOf(Class<?> type) throws NoSuchMethodException {
        return Objects.requireNonNull(
                AnnotationLookup.of(type.getDeclaredMethod("call")).annotation(Retry.class));
    }

    private static List<Problem> problems(Class<?> type) {
        ClassIndex index = ClassIndex.of(type.getClassLoader());
        byte[] classFile = Objects.requireNonNull(index.read(type.getName().replace('.', '/')));
        return Weaver.standard().weave(classFile, index).report().problems();
    }
}
