package dev.reknit.workflow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The weaver's warning about a catch that would miss relies on these rules. */
@SuppressWarnings("serial")
class RebuiltFailuresTest extends FolderFixture {
    static final class Opaque extends Exception {
        final Thread thread;

        Opaque(Thread thread) {
            super(thread.getName());
            this.thread = thread;
        }
    }

    static final class Tolerant extends Exception {
        Tolerant(Thread thread) {
            super(thread == null ? "" : thread.getName());
        }
    }

    static final class Saved extends Exception {
        final List<String> items;

        Saved(List<String> items) {
            super(items.get(0));
            this.items = items;
        }
    }

    @Test
    void exception_keepsItsClassUnlessItsConstructorNeedsAnUnsaveableValue() throws Exception {
        open("store");
        Thread thread = Thread.currentThread();
        script.code = () -> Stream.of(new Opaque(thread), new Tolerant(thread), new Saved(List.of("a")))
                .map(each -> catchThrowable(() -> script.act(() -> {
                    throw each;
                })))
                .map(each -> each.getClass().getSimpleName())
                .toList();
        assertThat(run()).isEqualTo(List.of("StepFailedException", "Tolerant", "Saved"));
    }
}
