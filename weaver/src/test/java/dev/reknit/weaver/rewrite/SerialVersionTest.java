package dev.reknit.weaver.rewrite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.select.ClassPlan;
import java.io.IOException;
import java.io.ObjectStreamClass;
import java.io.Serializable;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The weaver computes the default {@code serialVersionUID} as the JDK does, and pins it if weaving would change it. */
@SuppressWarnings("serial")
class SerialVersionTest {
    public abstract static class Rich implements Comparator<String>, Serializable {
        public static final int SHARED = 1;
        protected transient volatile String skipped;
        String kept;
        private transient String hidden;
        private final long counted;

        protected Rich(long counted, String... names) {
            this.counted = counted;
        }

        private Rich() {
            this(0);
        }

        public synchronized strictfp double twice(double value) {
            return value * 2;
        }

        protected abstract <T extends Collection<?>> T generic(T value);

        private void secret() {}
    }

    private static final class Inner extends ArrayList<String> {
        private final Supplier<String> lambda = () -> "x";
    }

    protected static class WithInitializer implements Serializable {
        static final Object LOCK = new Object();
    }

    static class Plain {}

    static class Stated implements Serializable {
        private static final long serialVersionUID = 7;
    }

    enum Constants implements Serializable {
        ONE
    }

    @ParameterizedTest
    @ValueSource(classes = {Rich.class, Inner.class, WithInitializer.class})
    void computedUid_matchesTheJdk(Class<?> type) {
        assertThat(SerialVersion.compute(model(type)))
                .isEqualTo(ObjectStreamClass.lookup(type).getSerialVersionUID());
    }

    @Test
    void uid_isPinnedOnlyIfWeavingWouldChangeIt() throws IOException {
        ClassIndex index = index();
        assertThat(SerialVersion.toKeep(plan(Rich.class), index)).isNotNull();
        assertThat(SerialVersion.toKeep(plan(Inner.class), index)).isNotNull();
        assertThat(SerialVersion.toKeep(plan(WithInitializer.class), index)).isNull();
        assertThat(SerialVersion.toKeep(plan(Plain.class), index)).isNull();
        assertThat(SerialVersion.toKeep(plan(Stated.class), index)).isNull();
        assertThat(SerialVersion.toKeep(plan(Constants.class), index)).isNull();
    }

    @Test
    void unknownSuperclass_pinsTheUid() {
        ClassIndex blind = new ClassIndex(name -> null);
        assertThat(SerialVersion.toKeep(plan(Inner.class), blind)).isNotNull();
    }

    private static ClassPlan plan(Class<?> type) {
        return new ClassPlan(model(type), List.of(), List.of(), List.of(), Set.of());
    }

    private static ClassModel model(Class<?> type) {
        return index().find(type.getName().replace('.', '/')).orElseThrow();
    }

    private static ClassIndex index() {
        return ClassIndex.of(SerialVersionTest.class.getClassLoader());
    }
}
