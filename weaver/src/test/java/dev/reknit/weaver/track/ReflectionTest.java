package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReflectionTest {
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
    void writer_isToldFromItsNeighbours(String owner, String method, boolean writes) {
        assertThat(Reflection.writes(owner, method)).isEqualTo(writes);
    }
}
