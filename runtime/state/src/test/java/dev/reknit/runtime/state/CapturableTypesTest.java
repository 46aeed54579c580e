package dev.reknit.runtime.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.CapturableTypes.Kind;
import dev.reknit.runtime.state.codecs.TypeRules;
import dev.reknit.runtime.state.copy.CaptureLayout;
import dev.reknit.runtime.state.copy.CaptureLayouts;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The verdict that a type's name gives on capturing it for a rollback agrees with what happens at run time. */
class CapturableTypesTest {
    private static final List<String> FOREIGN =
            List.of("org.slf4j.", "org.apache.", "org.jboss.", "org.mockito.", "org.springframework.");

    @ParameterizedTest
    @CsvSource({
        "java.lang.String, SHARED",
        "int, SHARED",
        "java.time.Instant, SHARED",
        "java.util.concurrent.locks.Lock, SHARED",
        "org.slf4j.Logger, SHARED",
        "java.util.HashMap, CAPTURED",
        "java.util.EnumSet, CAPTURED",
        "java.nio.ByteBuffer, CAPTURED",
        "java.util.SplittableRandom, REFUSED",
        "java.io.InputStream, REFUSED",
        "java.lang.Object, UNKNOWN",
        "java.util.List, UNKNOWN",
        "java.util.Iterator, UNKNOWN",
        "java.time.Clock, UNKNOWN",
        "java.time.format.DateTimeFormatterBuilder, UNKNOWN",
        "com.acme.Order, UNKNOWN"
    })
    void typeName_hasTheExpectedVerdict(String name, Kind expected) {
        CapturableTypes.Verdict verdict = CapturableTypes.verdict(name);

        assertThat(verdict.kind()).isEqualTo(expected);
        assertThat(verdict.reason().isEmpty()).isEqualTo(expected != Kind.REFUSED);
    }

    @Test
    void verdictOnEachJdkTypeName_matchesHowItsInstancesAreCaptured() throws Exception {
        CaptureLayouts layouts = new CaptureLayouts(MethodHandles.lookup());
        int checked = 0;
        for (Map.Entry<String, TypeRules.Rule> each : TypeRules.all().entrySet()) {
            String name = each.getKey();
            if (!name.contains(".") || FOREIGN.stream().anyMatch(name::startsWith)) {
                continue;
            }
            Class<?> type = Class.forName(name, false, ClassLoader.getSystemClassLoader());
            assertThat(TypeRules.isJdk(type)).as(name).isTrue();
            if (!type.isInterface() && !Modifier.isAbstract(type.getModifiers())) {
                CaptureLayout layout = layouts.of(type);
                switch (each.getValue().kind()) {
                    case SHARED, UNKNOWN ->
                        assertThat(layout.isShared()).as(name).isTrue();
                    case CAPTURED -> assertThat(layout.parts()).as(name).hasSize(1);
                    case REFUSED ->
                        assertThat(layout.refusal())
                                .as(name)
                                .isEqualTo(each.getValue().reason());
                }
                checked++;
            }
        }
        assertThat(checked).isGreaterThan(120);
    }
}
