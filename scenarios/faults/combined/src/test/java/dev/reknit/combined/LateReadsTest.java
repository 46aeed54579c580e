package dev.reknit.combined;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Checkpointed;
import dev.reknit.Ephemeral;
import dev.reknit.Timeout;
import dev.reknit.TimeoutException;
import dev.reknit.runtime.Environment;
import dev.reknit.testkit.ReknitTest;
import dev.reknit.testkit.VirtualTime;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A late call that has filled only a temporary collection times out, and one that has changed state does not.
 *
 * <p>A call is <i>late</i> if it returns normally after its timeout. Its changes stay, so it must not be reported as
 * failed if it has made any.
 */
@ReknitTest
class LateReadsTest {
    private static void fillTemporaryListLate() {
        Catalog.copy(List.of("tea"));
        ((VirtualTime) Environment.current().clock()).advance(Duration.ofSeconds(2));
    }

    static class Catalog {
        private final List<String> names = new ArrayList<>(List.of("tea"));

        @Checkpointed
        List<String> names() {
            return copy(names);
        }

        @Checkpointed
        void add() {
            names.add("rice");
        }

        static List<String> copy(List<String> names) {
            List<String> copy = new ArrayList<>();
            names.forEach(copy::add);
            return copy;
        }
    }

    static class Shop {
        @Ephemeral
        private final Catalog catalog = new Catalog();

        private final List<String> guarded = Collections.synchronizedList(new ArrayList<>());
        private final Set<String> keys = ConcurrentHashMap.newKeySet();
        private final List<String> fixed = Arrays.asList("tea");

        @Timeout(1_000)
        @Checkpointed
        void call(int which) {
            catalog.names();
            switch (which) {
                case 1 -> catalog.add();
                case 2 -> guarded.add("rice");
                case 3 -> keys.add("rice");
                case 4 -> fixed.set(0, "rice");
                default -> {}
            }
            fillTemporaryListLate();
        }

        @Timeout(1_000)
        @Checkpointed(arguments = false)
        void take(Collection<String> names, boolean changes) {
            if (changes) {
                names.clear();
            }
            fillTemporaryListLate();
        }

        @Timeout(1_000)
        @Checkpointed
        void send(Consumer<String> receiver) {
            receiver.accept("tea");
            fillTemporaryListLate();
        }

        static List<Collection<String>> collectionsAndViews() {
            return List.of(
                    new ArrayList<>(List.of("tea")),
                    new ArrayList<>(List.of("tea")).subList(0, 1),
                    Collections.synchronizedList(new ArrayList<>(List.of("tea"))),
                    new HashMap<>(Map.of("tea", "green")).keySet(),
                    new HashMap<>(Map.of("tea", "green")).values(),
                    new ConcurrentHashMap<>(Map.of("tea", "green")).keySet(),
                    new TreeMap<>(Map.of("tea", "green")).headMap("z").keySet());
        }
    }

    @Test
    void readOfViewsAndOfAnotherObject_timesOut() {
        assertThatThrownBy(() -> new Shop().call(0)).isInstanceOf(TimeoutException.class);
    }

    @Test
    void changeOfAViewOrOfAnotherObject_keepsTheResult() {
        Shop shop = new Shop();

        for (int which = 1; which <= 4; which++) {
            shop.call(which);
        }

        assertThat(List.of(shop.catalog.names, shop.guarded, shop.keys, shop.fixed))
                .allMatch(each -> each.contains("rice"));
    }

    @Test
    void readOfAMutableArgument_timesOut() {
        for (List<String> each : List.of(Catalog.copy(List.of("tea")), List.of("tea"))) {
            assertThatThrownBy(() -> new Shop().take(each, false)).isInstanceOf(TimeoutException.class);
        }
    }

    @Test
    void changeOfAnArgument_keepsTheResult() {
        for (Collection<String> each : Shop.collectionsAndViews()) {
            new Shop().take(each, true);

            assertThat(each).isEmpty();
        }
    }

    @Test
    void changeThroughACallback_keepsTheResult() {
        List<String> received = Catalog.copy(List.of());

        new Shop().send(received::add);

        assertThat(received).containsExactly("tea");
    }

    @Checkpointed
    static class Large {
        private List<int[]> rows = new ArrayList<>();

        void fill() {
            for (int i = 0; i < 101_000; i++) {
                rows.add(new int[1]);
            }
        }

        @Timeout(1_000)
        int last(boolean changes) {
            int[] last = rows.get(rows.size() - 1);
            if (changes) {
                last[0]++;
            }
            fillTemporaryListLate();
            return last[0];
        }
    }

    @Test
    void inALargeDurableObject_onlyAChangeKeepsTheResult(Environment environment, @TempDir Path store) {
        environment.configuration().set("reknit.store.default.folder", store.toString());
        Large large = new Large();
        large.fill();

        assertThat(large.last(true)).isEqualTo(1);
        assertThatThrownBy(() -> large.last(false)).isInstanceOf(TimeoutException.class);
    }
}
