package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.runtime.encoding.types.AfterRecoveryStep;
import dev.reknit.runtime.encoding.types.ResolvedType;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/** Generic application classes whose declared type arguments have changed since they were saved. */
class TypeArgumentsTest {
    private sealed interface Result<E, T> {}

    private record Ok<T, E>(T value, @Nullable E warning) implements Result<E, T> {}

    private record Box<T>(T value) {}

    private record Page<T>(Map<String, List<Optional<T>>> lines) {}

    private record Ring<T>(T[] places) {}

    private record Chain<T>(T value, AtomicReference<Chain<T>> next) {}

    private record OfBox(Box<Long> it) {}

    private record OfBoxes(List<Box<Box<? extends Long>>> it) {}

    private record OfResult(Result<String, Long> it) {}

    private record OfPage(Page<Long> it) {}

    private record OfRing(Ring<Long> it) {}

    private record OfChain(Chain<Long> it) {}

    /** Each function wraps any value in a holder that is declared for a {@code Long}. */
    static final List<Function<Object, Object>> HOLDERS = List.of(
            value -> new OfBox(unchecked(new Box<>(value))),
            value -> new OfBoxes(unchecked(List.of(new Box<>(new Box<>(value))))),
            value -> new OfResult(unchecked(new Ok<>(value, "late"))),
            value -> new OfPage(unchecked(new Page<>(Map.of("a", List.of(Optional.of(value)))))),
            value -> new OfRing(unchecked(new Ring<>(new Object[] {null, null, null, null, null, value}))),
            value -> new OfChain(unchecked(circle(value))));

    private static Chain<Object> circle(Object second) {
        Chain<Object> first = new Chain<>(1L, new AtomicReference<>());
        first.next().set(new Chain<>(second, new AtomicReference<>(first)));
        return first;
    }

    @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // Like recovery: no type arguments.
    private static <T> T unchecked(Object value) {
        return (T) value;
    }

    private static boolean settle(Object holder) {
        return AfterRecoveryStep.of(holder.getClass()).convert(holder, false);
    }

    @ParameterizedTest
    @FieldSource("HOLDERS")
    void valueOfAnotherType_isRejected(Function<Object, Object> holder) {
        assertThatThrownBy(() -> settle(holder.apply(7)))
                .isInstanceOf(StateReadException.class)
                .hasMessageContainingAll(
                        "has a java.lang.Integer within",
                        ".it, ",
                        "java.lang.Long now",
                        "Restore the field's former type");
    }

    @ParameterizedTest
    @FieldSource("HOLDERS")
    void valueOfTheDeclaredTypeOrAContainersOwnMarker_isUnchanged(Function<Object, Object> holder) {
        assertThat(settle(holder.apply(7L))).isFalse();
        assertThat(settle(holder.apply(new Box<>("none")))).isFalse();
    }

    private static class Base<A, B> {}

    private static class Middle<T> extends Base<List<T>, String> {}

    private static final class Ids extends Middle<Long> {}

    @Test
    void typeArgumentsOfASubclass_applyToItsSuperclasses() {
        ResolvedType longs = new ResolvedType(List.class, List.of(ResolvedType.of(Long.class, Map.of())));
        assertThat(ResolvedType.of(Ids.class, Map.of()).variablesOf(Ids.class))
                .containsEntry(Base.class.getTypeParameters()[0], longs);
    }
}
