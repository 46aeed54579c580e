package dev.reknit.weaver.track.twin;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import net.jqwik.api.Example;
import net.jqwik.api.ForAll;
import net.jqwik.api.Property;
import net.jqwik.api.Tag;
import net.jqwik.api.constraints.IntRange;
import net.jqwik.api.constraints.Size;
import net.jqwik.api.lifecycle.AddLifecycleHook;
import net.jqwik.api.lifecycle.AroundPropertyHook;
import net.jqwik.api.lifecycle.PropagationMode;
import net.jqwik.api.lifecycle.PropertyExecutionResult;
import net.jqwik.api.lifecycle.PropertyExecutor;
import net.jqwik.api.lifecycle.PropertyLifecycleContext;

/**
 * Random programs observe and leave the same state, whether changes are logged or everything is copied. The property
 * {@code jqwik.tries.default} sets their number, which is 100,000 in the profile {@code slow}.
 */
@AddLifecycleHook(value = TwinTest.Seeded.class, propagateTo = PropagationMode.ALL_DESCENDANTS)
@Tag("integration")
class TwinTest {
    /** Logs changes, and is woven class by class, as by the agent. */
    private static final Universe TRACKED = Universe.tracked();
    /** Logs changes, and is woven after a survey of all its classes, as in a build. */
    private static final Universe BUILT = Universe.built();
    /** The reference, which copies everything when a scope opens. */
    private static final Universe COPIED = Universe.copied();

    @Property
    void program_leavesTheSameState(@ForAll @Size(max = 150) List<@IntRange(max = 9_999) Integer> code) {
        String copied = Programs.alone(COPIED, code);
        assertThat(Programs.alone(TRACKED, code)).isEqualTo(copied);
        assertThat(Programs.alone(BUILT, code)).isEqualTo(copied);
    }

    /** The outer call changes an object that a failed inner call had copied. */
    @Example
    void copiedAnewForTheOuterCall_isPutBack() {
        List<Integer> code =
                List.of(9480, 8676, 556, 507, 1286, 8614, 7688, 4250, 4002, 1771, 1689, 640, 8776, 3439, 8737, 5730);
        String copied = Programs.alone(COPIED, code);
        assertThat(Programs.alone(TRACKED, code)).isEqualTo(copied);
        assertThat(Programs.alone(BUILT, code)).isEqualTo(copied);
    }

    /** An array logs a change, and is then copied as part of another object. All this is rolled back, twice. */
    @Example
    void copiedAfterItLogged_isPutBack() {
        List<Integer> code = List.of(0, 144, 9349, 0, 0, 3, 0, 0, 3, 0, 0, 3, 0, 0, 3, 0, 0, 232, 4, 0, 12, 1, 2);
        String copied = Programs.alone(COPIED, code);
        assertThat(Programs.alone(TRACKED, code)).isEqualTo(copied);
        assertThat(Programs.alone(BUILT, code)).isEqualTo(copied);
    }

    @Property
    void programsByTurns_leaveTheSameState(
            @ForAll @Size(max = 60) List<@IntRange(max = 9_999) Integer> one,
            @ForAll @Size(max = 60) List<@IntRange(max = 9_999) Integer> other,
            @ForAll @Size(max = 20) List<@IntRange(max = 1) Integer> order) {
        String copied = Programs.byTurns(COPIED, one, other, order);
        assertThat(Programs.byTurns(TRACKED, one, other, order)).isEqualTo(copied);
        assertThat(Programs.byTurns(BUILT, one, other, order)).isEqualTo(copied);
    }

    /** Applies {@code reknit.seed}, if it is set. */
    static final class Seeded implements AroundPropertyHook {
        @Override
        public PropertyExecutionResult aroundProperty(PropertyLifecycleContext context, PropertyExecutor property) {
            Optional.ofNullable(Long.getLong("reknit.seed"))
                    .map(String::valueOf)
                    .ifPresent(context.attributes()::setSeed);
            return property.execute();
        }
    }
}
