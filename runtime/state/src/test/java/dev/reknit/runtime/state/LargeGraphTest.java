package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.time.SystemTime;
import java.lang.invoke.MethodHandles;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A large copy is reported even if none of its collections is large. */
class LargeGraphTest {
    static final class Order {
        @Nullable
        Order next;
    }

    static final class Book {
        static final CheckpointGate GATE = CheckpointGate.create(MethodHandles.lookup(), "call", "()V");

        final List<Object> levels = new ArrayList<>();

        @Nullable
        Order best;

        @Checkpointed
        void call() {}
    }

    private static List<String> reports(int orders, int levels) {
        Book book = new Book();
        for (int i = 0; i < orders; i++) {
            Order order = new Order();
            order.next = book.best;
            book.best = order;
        }
        for (int i = 0; i < levels; i++) {
            book.levels.add(new ArrayList<>(Collections.nCopies(999, "order")));
        }
        List<Event> events = new ArrayList<>();
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.add(events::add);
        try (Environment.Binding here = environment.bind()) {
            Book.GATE.open(book, null).succeeded();
            Book.GATE.open(book, null).succeeded();
        }
        return events.stream()
                .map(Event.StateCopied.class::cast)
                .map(each -> each.part() + " " + each.elements())
                .toList();
    }

    @Test
    void manyObjects_areReportedOnceByTheirField() {
        assertThat(reports(9_000, 0)).isEmpty();
        assertThat(reports(10_000, 0)).containsExactly("Book.best 10002");
    }

    @Test
    void manySmallCollections_areCountedTogether() {
        assertThat(reports(0, 9)).isEmpty();
        assertThat(reports(0, 10)).containsExactly("Book.levels 10000");
    }
}
