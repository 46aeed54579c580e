package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.Marked;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * A write outside of a scope is reported to the object's watcher, here {@link Written}; a write in a scope and a read
 * are not.
 */
class DirtyFlagsTest {
    private final Written written = new Written();

    static List<Class<?>> scenarios() {
        return TrackingTest.scenarios();
    }

    private static Scenario tracked(Class<?> type) throws Exception {
        return (Scenario) new TrackedLoader(TrackingTest.ROOTS)
                .loadClass(type.getName())
                .getConstructor()
                .newInstance();
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void fieldsWrittenOutsideOfScopes_areReported(Class<?> type) throws Exception {
        Scenario scenario = tracked(type);
        for (int i = 0; i < 3; i++) {
            written.watch(scenario);
            scenario.change();
            assertThat(written.reported()).containsAll(written.changed());
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void fieldsWrittenInAScope_areNotReported_sinceTheLogHasThem(Class<?> type) throws Exception {
        Scenario scenario = tracked(type);
        for (int i = 0; i < 3; i++) {
            written.watch(scenario);
            Scopes.committed(scenario, () -> {
                scenario.change();
                assertThat(written.reported()).isEmpty();
            });
        }
    }

    @ParameterizedTest
    @MethodSource("scenarios")
    void readingTheState_isNoChange(Class<?> type) throws Exception {
        Scenario scenario = tracked(type);
        scenario.change();
        written.watch(scenario);
        scenario.state();
        assertThat(written.reported()).isEmpty();
    }

    @Test
    void clone_hasNoDirtyFlag() throws Exception {
        Scenario original = tracked(FieldCases.Clones.class);
        written.watch(original);
        Marked clone = (Marked) ((Copyable) original).copy();

        assertThat(written.keeps((Marked) original)).isTrue();
        assertThat(written.keeps(clone)).isFalse();
    }

    /** Returns a copy of itself. */
    public interface Copyable {
        Object copy() throws CloneNotSupportedException;
    }
}
