package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Redundant;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.select.ClassPlan;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * For a replicated class, {@code new} returns a proxy without state. The weaver therefore rejects
 * access to its fields from outside the object, and rejects subclasses.
 */
class ProxyFieldAccessesTest {
    private static final ClassIndex INDEX = ClassIndex.of(ProxyFieldAccessesTest.class.getClassLoader());

    @Checkpointed
    @Redundant
    static class Counter {
        private long count;

        Runnable own(boolean up) {
            count += up ? 1 : -1;
            return up
                    ? () -> count++
                    : new Runnable() {
                        @Override
                        public void run() {
                            count--;
                        }
                    };
        }

        boolean isAbove(Counter other) {
            return count > other.count;
        }

        static void reset(Counter counter) {
            counter.count = 0;
        }
    }

    static class Heir extends Counter {}

    static long peek(Counter counter) {
        return counter.count;
    }

    private static ClassPlan plan(Class<?> type) {
        byte[] classFile = INDEX.read(type.getName().replace('.', '/'));
        return Weaver.standard().plan(ClassModelReader.whole(classFile), classFile, INDEX);
    }

    @Test
    void fieldOfAnotherInstance_isRejected() {
        ClassPlan plan = plan(Counter.class);

        assertThat(plan.replicas()).isNull();
        assertThat(plan.problems())
                .extracting(Problem::message)
                .containsExactlyElementsOf(Stream.of(".peek", "$Counter.isAbove", "$Counter.reset")
                        .map(
                                each -> "is used from outside of its object, in ProxyFieldAccessesTest" + each
                                        + ", but new returns a proxy without state; call a method instead, which may be private")
                        .toList());
    }

    @Test
    void subclass_isRejected() {
        assertThat(plan(Heir.class).problems())
                .singleElement()
                .extracting(Problem::message)
                .asString()
                .startsWith("applies to a class that extends");
    }
}
