package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.Checkpointed;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassIndex;
import java.lang.reflect.Field;
import java.util.Objects;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The weaver recognizes methods that write fields by reflection, and warns if a durable class reaches one. */
class ReflectionTest {
    @Checkpointed
    static final class Patched {
        private String name = "";

        void patch(Field field, String value) throws IllegalAccessException {
            field.set(this, name + value);
        }
    }

    @Test
    void durableClassThatReachesAReflectiveWriter_causesAWarning() {
        ClassIndex index = ClassIndex.of(Patched.class.getClassLoader());
        Weaver weaver = Weaver.standard().with(TrackingDecisions.ofAll(index));
        byte[] classFile =
                Objects.requireNonNull(index.read(Patched.class.getName().replace('.', '/')));

        assertThat(weaver.weave(classFile, index).report().problems())
                .extracting(Problem::message)
                .anyMatch(each -> each.startsWith("its methods lead to writes by reflection. Each checkpoint"));
    }

    @ParameterizedTest
    @CsvSource({
        "java/lang/reflect/Field, set, true",
        "java/lang/reflect/Field, setLong, true",
        "java/lang/reflect/Field, setAccessible, false",
        "java/lang/reflect/Field, get, false",
        "java/lang/invoke/MethodHandles$Lookup, unreflectSetter, true",
        "java/lang/invoke/MethodHandles$Lookup, unreflectGetter, false",
        "com/fasterxml/jackson/databind/ObjectMapper, updateValue, true",
        "com/fasterxml/jackson/databind/ObjectMapper, readValue, false",
        "tools/jackson/databind/json/JsonMapper, readerForUpdating, true",
        "org/springframework/util/ReflectionUtils, setField, true",
        "org/springframework/beans/DirectFieldAccessor, <init>, true",
        "org/springframework/beans/BeanUtils, copyProperties, false",
        "org/apache/commons/lang3/reflect/FieldUtils, writeDeclaredField, true"
    })
    void reflectiveWriter_isDistinguishedFromItsNeighbours(String owner, String method, boolean writes) {
        assertThat(Reflection.writes(owner, method)).isEqualTo(writes);
    }
}
