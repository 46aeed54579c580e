package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.internal.Holders;
import dev.reknit.runtime.state.codecs.MutableState;
import dev.reknit.runtime.state.copy.PathSearch;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A container type that is listed in one place is opened by the walks, just as an {@code Optional} is. */
class HoldersTest {

    /** Has no field that leads to its value, like a class of the JDK. */
    static final class Sealed {
        private static final Map<Sealed, Object> VALUES = new ConcurrentHashMap<>();

        static {
            Holders.add(Sealed.class, VALUES::get);
        }

        Sealed(Object value) {
            VALUES.put(this, value);
        }
    }

    static Stream<UnaryOperator<Object>> holders() {
        return Stream.of(Optional::of, Sealed::new);
    }

    @ParameterizedTest
    @MethodSource("holders")
    void walks_findTheValue(UnaryOperator<Object> holding) {
        int[] part = {1};
        Object holder = holding.apply(part);
        List<Object> offered = new ArrayList<>();
        List<Object> referenced = new ArrayList<>();

        new Wrappers().offer(List.of(holder), each -> !offered.add(each));
        CarriedObjects.forEachReferenced(holder, referenced::add);

        assertThat(offered).contains(part);
        assertThat(referenced).containsExactly(part);
        assertThat(PathSearch.mayReach(holder, Set.of(part))).isTrue();
        assertThat(PathSearch.mayReach(holder, Set.of(new int[1]))).isFalse();
        assertThat(MutableState.isIn(holder)).isTrue();
        assertThat(MutableState.isIn(holding.apply("text"))).isFalse();
    }
}
