package dev.reknit.scenarios.shape;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.Fallback;
import dev.reknit.Retry;
import dev.reknit.runtime.Guards;
import dev.reknit.runtime.state.Marked;
import dev.reknit.runtime.state.Tracked;
import dev.reknit.scenarios.OwnWeaver;
import dev.reknit.scenarios.Way;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.AnnotatedParameterizedType;
import java.lang.reflect.Member;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Parameter;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Reflection sees a woven class as it was written, apart from what Reknit adds under its own names. */
class ReflectedTest {
    private final Method shown = method("shown", List.class, int[].class);

    private static Method method(String name, Class<?>... parameters) {
        try {
            return Reflected.class.getDeclaredMethod(name, parameters);
        } catch (NoSuchMethodException missing) {
            throw new AssertionError(missing);
        }
    }

    @Test
    void signature_isAsWritten() {
        assertThat(shown.toGenericString())
                .isEqualTo("public final <T extends java.lang.Comparable<T>> java.util.Map<java.lang.String, T>"
                        + " dev.reknit.scenarios.shape.Reflected.shown(java.util.List<? super T>,int...)"
                        + " throws java.io.IOException,java.io.UncheckedIOException");
        assertThat(shown.getExceptionTypes()).containsExactly(IOException.class, UncheckedIOException.class);
        assertThat(shown.isVarArgs()).isTrue();
    }

    @Test
    void annotations_areAsWritten() {
        assertThat(shown.getAnnotations())
                .extracting(Annotation::annotationType)
                .filteredOn(each -> each != Guards.class)
                .containsExactlyInAnyOrder(Retry.class, Checkpointed.class, Fallback.class, Reflected.Note.class);
        assertThat(shown.getAnnotation(Retry.class).maxRetries()).isEqualTo(1);
        assertThat(Reflected.class.getAnnotations()).isEmpty();
    }

    @Test
    void parameterNames_areAsWritten() {
        assertThat(shown.getParameters()).extracting(Parameter::getName).containsExactly("first", "rest");
        assertThat(shown.getParameters()).allMatch(Parameter::isNamePresent);
    }

    @Test
    void parameterAnnotations_areAsWritten() {
        assertThat(shown.getParameters())
                .extracting(each -> each.getAnnotation(Reflected.Note.class).value())
                .containsExactly("first", "rest");
    }

    @Test
    void typeAnnotations_areAsWritten() {
        var result = (AnnotatedParameterizedType) shown.getAnnotatedReturnType();
        Reflected.Note note = result.getAnnotatedActualTypeArguments()[1].getAnnotation(Reflected.Note.class);
        assertThat(note.value()).isEqualTo("result");
    }

    @Test
    void members_areTheDeclaredOnesAndReknits() {
        assertThat(written(Reflected.class.getDeclaredMethods()))
                .containsExactlyInAnyOrder("shown", "answer", "exclusive", "exclusiveState");
        assertThat(written(Reflected.class.getDeclaredFields())).containsExactly("visible");
        assertThat(Reflected.class.getDeclaredConstructors()).hasSize(1);
        assertThat(Reflected.class.getInterfaces())
                .as("ones that Spring passes over")
                .hasSize(Way.current().addsMembers() ? 2 : 0)
                .allMatch(each -> each.getName().endsWith(".bytebuddy.MockAccess"));
        assertThat(Reflected.class.getModifiers()).isEqualTo(Modifier.PUBLIC);
    }

    private static List<String> written(Member[] members) {
        return Arrays.stream(members)
                .filter(each -> !each.isSynthetic() && !each.getName().startsWith("reknit$"))
                .map(Member::getName)
                .toList();
    }

    @Test
    @OwnWeaver(OwnWeaver.MEMBERS)
    void addedMembers_haveReknitsPrefixAndAreHidden() {
        Set<String> ofTracked = Stream.of(Tracked.class, Marked.class)
                .flatMap(each -> Arrays.stream(each.getMethods()))
                .map(Method::getName)
                .collect(Collectors.toSet());
        assertThat(Arrays.stream(Reflected.class.getDeclaredMethods())
                        .filter(each -> each.isSynthetic() || each.getName().startsWith("reknit$"))
                        .filter(each -> !ofTracked.contains(each.getName()) && !isForFields(each)))
                .hasSize(Way.current().addsMembers() ? 7 : 0)
                .allMatch(each -> each.getName().startsWith("reknit$") && Modifier.isPrivate(each.getModifiers()));
    }

    /**
     * Recognizes the methods that log fields whose writers a build has all seen. The rest of the package calls them.
     */
    private static boolean isForFields(Method method) {
        return method.getName().matches("reknit\\$(born|wrote|touch|save|scoped\\$\\w+)");
    }

    /** The wrapper acts before it takes the monitor: it waits for the next attempt, or checks for a deadlock. */
    @ParameterizedTest
    @ValueSource(strings = {"exclusive", "exclusiveState"})
    void synchronizedModifier_movesToTheBodyMethod(String name) {
        assertThat(Modifier.isSynchronized(method(name).getModifiers()))
                .isEqualTo(!Way.current().addsMembers());
    }
}
