package dev.reknit.runtime.config;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.InUnit;
import dev.reknit.preset.Resilient;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class PlainAnnotationsTest {
    /** Has the simple name of a plain annotation. */
    @interface Retry {
        int times() default 2;
    }

    static List<Class<? extends Annotation>> types() {
        return PlainAnnotationsSource.TYPES;
    }

    @Test
    void source_followsTheDeclarations() throws IOException {
        Path source = Path.of("src/main/java/dev/reknit/runtime/config/PlainAnnotations.java");
        Path generated = Files.writeString(Path.of("target/PlainAnnotations.java"), PlainAnnotationsSource.generate());

        assertThat(source)
                .as("an annotation has changed; copy %s to %s", generated.toAbsolutePath(), source)
                .hasSameTextualContentAs(generated);
    }

    @ParameterizedTest
    @MethodSource("types")
    void instance_hasTheDeclaredDefaultsAndUnits(Class<? extends Annotation> type) throws Exception {
        Annotation plain = SyntheticAnnotation.of(type, Map.of());

        assertThat(plain).isNotInstanceOf(Proxy.class);
        assertThat(plain.annotationType()).isEqualTo(type);
        for (Method each : PlainAnnotationsSource.attributes(type)) {
            InUnit unit = each.getAnnotation(InUnit.class);
            assertThat(each.invoke(plain)).as("%s", each).isEqualTo(each.getDefaultValue());
            assertThat(SyntheticAnnotation.unitOf(each)).isEqualTo(unit == null ? null : unit.value());
        }
    }

    @ParameterizedTest
    @MethodSource("types")
    void recorder_namesEachAttribute(Class<? extends Annotation> type) throws Exception {
        for (Method each : PlainAnnotationsSource.attributes(type)) {
            List<String> asked = new ArrayList<>();
            var unused = each.invoke(SyntheticAnnotation.recorder(type, asked));

            assertThat(asked).containsExactly(each.getName());
        }
    }

    @Test
    void presets_equalThePartsOfResilient() {
        List<Annotation> parts = List.of(Resilient.class.getAnnotations()).stream()
                .filter(each -> SyntheticAnnotation.isPlain(each.annotationType()))
                .toList();

        assertThat(parts).hasSize(4).allSatisfy(each -> {
            Annotation preset = SyntheticAnnotation.preset(each.annotationType());
            assertThat(preset).isEqualTo(each).hasSameHashCodeAs(each);
            assertThat(each).isEqualTo(preset);
        });
    }

    @Test
    void namesakeOfAnotherLibrary_getsAProxy() {
        assertThat(SyntheticAnnotation.of(Retry.class, Map.of()).times()).isEqualTo(2);
    }
}
