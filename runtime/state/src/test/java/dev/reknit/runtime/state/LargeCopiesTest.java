package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.state.collections.TrackedHashMap;
import dev.reknit.runtime.time.SystemTime;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** A call that must copy a large untracked map for its rollback is reported, from 10,000 entries on. */
class LargeCopiesTest {
    private static List<Event> told(Map<Integer, Integer> held, int calls) {
        List<Event> events = new ArrayList<>();
        Woven object = new Woven();
        object.open = held;
        Environment environment = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        environment.add(events::add);
        try (Environment.Binding here = environment.bind()) {
            for (int i = 0; i < calls; i++) {
                Woven.GATE.open(object, null).succeeded();
            }
        }
        return events;
    }

    private static <M extends Map<Integer, Integer>> M filled(M map, int size) {
        for (int i = 0; i < size; i++) {
            map.put(i, i);
        }
        return map;
    }

    @Test
    void copyOfALargeMap_isReportedOnceWithItsFieldAndTheRemedy() {
        assertThat(told(filled(new HashMap<>(), 9_999), 2)).isEmpty();
        assertThat(told(filled(new TrackedHashMap<>(), 20_000), 2)).isEmpty();

        assertThat(told(filled(new HashMap<>(), 10_000), 3)).singleElement().satisfies(event -> {
            Map<String, Object> fields = new HashMap<>();
            event.fields(fields::put);
            assertThat(fields)
                    .containsEntry("part", "Woven.open")
                    .containsEntry("elements", 10_000)
                    .containsKey("fix");
        });
    }
}
