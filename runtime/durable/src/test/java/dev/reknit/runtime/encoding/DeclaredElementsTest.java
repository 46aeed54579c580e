package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.ElementTypes;
import dev.reknit.runtime.encoding.types.ResolvedType;
import dev.reknit.runtime.encoding.types.Variable;
import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Collections whose declared element types have changed since they were saved. */
class DeclaredElementsTest {
    private static final class Fields {
        private @Nullable Map<Long, List<Double>> wider;
        private @Nullable Map<Integer, String> narrower;
        private @Nullable List<String> other;
        private @Nullable Optional<Set<Long>> optional;
        private @Nullable AtomicReference<Long> holder;
    }

    private static boolean convert(String field, Object collection) throws NoSuchFieldException {
        Field declared = Fields.class.getDeclaredField(field);
        ElementTypes types = new ElementTypes(Variable.of(declared));
        assertThat(types.convert(typeOf(declared), collection)).isSameAs(collection);
        return types.hasConverted();
    }

    private static @Nullable Object replaced(String field, Object value) throws NoSuchFieldException {
        Field declared = Fields.class.getDeclaredField(field);
        return new ElementTypes(Variable.of(declared)).convert(typeOf(declared), value);
    }

    private static ResolvedType typeOf(Field field) {
        return ResolvedType.of(field.getGenericType(), Map.of());
    }

    private record Line(List<Long> ids) {}

    @Test
    void immutableContainer_isReplacedByAConvertedOne() throws NoSuchFieldException {
        assertThat(replaced("wider", Map.of(7, List.of(1.5f)))).isEqualTo(Map.of(7L, List.of(1.5)));
        assertThat(replaced("optional", Optional.of(Set.of(1, 2)))).isEqualTo(Optional.of(Set.of(1L, 2L)));
        assertThat(replaced("optional", Optional.empty())).isEqualTo(Optional.empty());
    }

    @Test
    void atomicReference_getsTheWidenedNumber() throws NoSuchFieldException {
        AtomicReference<Object> holder = new AtomicReference<>(1);
        assertThat(convert("holder", holder)).isTrue();
        assertThat(holder).hasValue(1L);
    }

    @Test
    @SuppressWarnings("unchecked")
    void recordComponent_isConvertedInPlaceOrRejected() {
        Line line = new Line((List<Long>) (List<?>) new ArrayList<>(List.of(1)));
        assertThat(AfterRecoveryStep.of(Line.class).convert(line, false)).isTrue();
        assertThat(line.ids()).containsExactly(1L);
        assertThatThrownBy(() ->
                        AfterRecoveryStep.of(Line.class).convert(new Line((List<Long>) (List<?>) List.of(1)), false))
                .isInstanceOf(StateReadException.class)
                .hasMessageContaining("an immutable container");
    }

    @Test
    void numbers_areWidened_alsoInNestedCollections() throws NoSuchFieldException {
        Map<Object, Object> map = new HashMap<>(Map.of(7, new ArrayList<>(List.of(1.5f, 2))));
        assertThat(convert("wider", map)).isTrue();
        assertThat(map).isEqualTo(Map.of(7L, List.of(1.5, 2.0)));
        assertThat(convert("wider", map)).isFalse();
    }

    @Test
    void unconvertibleElement_isRejected() {
        assertThatThrownBy(() -> convert("narrower", new HashMap<>(Map.of(7L, "a"))))
                .isInstanceOf(StateReadException.class)
                .hasMessageContainingAll("has a java.lang.Long in", "narrower, which is for java.lang.Integer now");
        assertThatThrownBy(() -> convert("other", new ArrayList<>(List.of(1))))
                .isInstanceOf(StateReadException.class)
                .hasMessageContainingAll("has a java.lang.Integer in", "other, which is for java.lang.String now");
        assertThatThrownBy(() -> convert("wider", Collections.unmodifiableMap(new HashMap<>(Map.of(7, List.of())))))
                .isInstanceOf(StateReadException.class)
                .hasMessageContaining("an immutable container");
    }
}
