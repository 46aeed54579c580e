package dev.reknit.jdbc.shared;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Showcase;
import com.acme.Showcase.Base;
import dev.reknit.jdbc.TestDatabase;
import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.durable.Checkpoints;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedList;
import java.util.List;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Each pair of the JDK's wrappers shows its collection in both processes, and is never taken for an edit. */
class NestedViewsTest {
    private static final Class<?> SHOWCASE = WovenClasses.load("StoredShowcase");

    private final DataSource database = TestDatabase.emptyInMemory();
    private final SharedNode one = new SharedNode(database).pause();
    private final SharedNode other = new SharedNode(database).pause();

    @AfterEach
    void close() {
        one.close();
        other.close();
    }

    static Stream<Arguments> cases() {
        return Stream.of(Base.values()).flatMap(base -> Stream.of(true, false).map(it -> Arguments.of(base, it)));
    }

    @ParameterizedTest
    @MethodSource("cases")
    void processesTakeTurns_allLayersAgree(Base base, boolean isWoven) {
        Showcase here = (Showcase) one.call(() -> Checkpoints.get(SHOWCASE, "shop"));
        Showcase there = (Showcase) other.call(() -> Checkpoints.get(SHOWCASE, "shop"));
        Object sample = switch (base) {
            case ARRAY_LIST -> new ArrayList<>();
            case LINKED_LIST -> new LinkedList<>();
            case SET -> new TreeSet<>();
            case MAP -> new HashMap<>();
        };
        for (UnaryOperator<Object> inner : wrappersOf(sample)) {
            wrappersOf(inner.apply(sample)).forEach(outer -> here.create(isWoven, base, inner, outer));
        }

        for (int turn = 1; turn <= 8; turn++) {
            Showcase writer = turn % 2 == 1 ? here : there;
            writer.add(turn);
            if (turn == 2) {
                System.gc(); // The encoding refers to its stand-ins for wrappers only weakly.
            } else if (turn == 4) {
                Checkpoints.checkpoint(writer);
            } else if (turn == 5) {
                assertThat(here.first()).isNotSameAs(there.first());
            }
            assertThat(List.of(here.size(), there.size())).containsOnly(turn);
        }
        assertThat(one.warnings()).isEmpty();
        assertThat(other.warnings()).isEmpty();
    }

    private static List<UnaryOperator<Object>> wrappersOf(Object collection) {
        return Stream.of(Collections.class.getMethods())
                .filter(each -> each.getName().matches("(unmodifiable|synchronized).*|newSetFromMap|asLifoQueue"))
                .filter(each -> each.getParameterTypes()[0].isInstance(collection))
                .sorted(Comparator.comparing(Method::getName))
                .<UnaryOperator<Object>>map(each -> backing -> invoke(each, backing))
                .toList();
    }

    private static Object invoke(Method factory, Object backing) {
        try {
            return factory.invoke(null, backing);
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }
}
