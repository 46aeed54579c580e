package dev.reknit.runtime.encoding.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.state.fields.Ephemerals;
import java.io.InputStream;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Test;

/** A library's annotations may refer to an optional dependency that the application does not have. */
class UnreadableAnnotationsTest {
    enum Absent {
        STABLE
    }

    @Retention(RetentionPolicy.RUNTIME)
    @interface Status {
        Absent value();
    }

    @Status(Absent.STABLE)
    interface Counting {}

    static class Counter implements Counting {
        int count;
    }

    @Status(Absent.STABLE)
    public static class Gauge {}

    @Test
    void typeWithAnUnreadableAnnotation_staysState() throws Exception {
        PartialLoader loader = new PartialLoader();
        loader.copy(Status.class);
        Class<?> annotated = loader.copy(Counting.class);
        Class<?> subtype = loader.copy(Counter.class);
        assertThatThrownBy(annotated::getAnnotations).isInstanceOf(NoClassDefFoundError.class);

        assertThat(Ephemerals.includes(annotated)).isFalse();
        assertThat(Ephemerals.includes(subtype)).isFalse();
        assertThat(Ephemerals.includes(subtype.getDeclaredField("count"))).isFalse();
    }

    @Test
    void objectWithAnUnreadableAnnotation_isNotTakenForDurable() throws Exception {
        PartialLoader loader = new PartialLoader();
        loader.copy(Status.class);
        Object gauge = loader.copy(Gauge.class).getConstructor().newInstance();

        assertThat(OmittedFields.constructed(gauge)).isEmpty();
    }

    /** Sees only the JDK and the classes that it has copied. */
    private static final class PartialLoader extends ClassLoader {
        PartialLoader() {
            super(getPlatformClassLoader());
        }

        Class<?> copy(Class<?> type) throws Exception {
            try (InputStream in = type.getResourceAsStream('/' + type.getName().replace('.', '/') + ".class")) {
                byte[] bytes = in.readAllBytes();
                return defineClass(type.getName(), bytes, 0, bytes.length);
            }
        }
    }
}
