package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.jdk.BuiltIns;
import dev.reknit.runtime.encoding.jdk.ImmutableCollectionSerializers;
import dev.reknit.runtime.encoding.serializer.Serializer;
import dev.reknit.runtime.encoding.types.Serializers;
import dev.reknit.runtime.state.collections.TrackedHashMap;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The serializers of JDK types are found by class for writing, and by stored name for reading. */
class BuiltInsTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "java.util.ArrayList",
                "java.util.LinkedList",
                "java.util.ArrayDeque",
                "java.util.concurrent.ConcurrentLinkedQueue",
                "java.util.concurrent.CopyOnWriteArrayList",
                "java.util.Vector",
                "java.util.Stack",
                "java.util.concurrent.ConcurrentLinkedDeque",
                "java.util.HashSet",
                "java.util.concurrent.CopyOnWriteArraySet",
                "java.util.HashMap",
                "java.util.concurrent.ConcurrentHashMap",
                "java.util.Hashtable",
                "java.util.IdentityHashMap",
                "java.util.TreeMap",
                "java.util.concurrent.ConcurrentSkipListMap",
                "java.util.TreeSet",
                "java.util.concurrent.ConcurrentSkipListSet",
                "java.util.PriorityQueue",
                "java.lang.Boolean",
                "java.lang.Byte",
                "java.lang.Short",
                "java.lang.Character",
                "java.lang.Integer",
                "java.lang.Long",
                "java.lang.Float",
                "java.lang.Double",
                "java.lang.String",
                "java.math.BigInteger",
                "java.math.BigDecimal",
                "java.net.URI",
                "java.io.File",
                "java.util.Currency",
                "java.util.OptionalInt",
                "java.util.OptionalLong",
                "java.util.OptionalDouble",
                "java.util.UUID",
                "java.util.regex.Pattern",
                "java.util.Locale",
                "java.util.Collections$EmptyList",
                "java.util.Collections$EmptySet",
                "java.util.Collections$EmptyMap"
            })
    void commonSerializer_isFoundByItsClassItsTrackedClassAndItsName(String className) throws Exception {
        Class<?> type = Class.forName(className);
        Serializer serializer = Objects.requireNonNull(BuiltIns.of(type));

        assertThat(serializer.type()).isAssignableTo(type);
        assertThat(serializer.descriptor().name()).isEqualTo(className.replace("$Empty", ".empty"));
        assertThat(BuiltIns.of(serializer.type())).isSameAs(serializer);
        assertThat(BuiltIns.named(serializer.descriptor().name())).isSameAs(serializer);
    }

    @Test
    void className_isNoStoredName() {
        assertThat(BuiltIns.named("java.util.Collections$EmptyList")).isNull();
        assertThat(BuiltIns.named(TrackedHashMap.class.getName())).isNull();
    }

    @Test
    void everySerializer_isFoundByItsClassAndItsName() {
        for (BuiltIns family : BuiltIns.values()) {
            family.serializers().forEach((type, serializer) -> {
                assertThat(BuiltIns.of(type)).as("%s", type).isSameAs(serializer);
                assertThat(BuiltIns.named(serializer.descriptor().name()))
                        .as("%s", type)
                        .isSameAs(serializer);
            });
        }
    }

    /** Readers without classes rely on this rule, so a new mutable collection must store its size. */
    @Test
    void collectionsWithoutSize_areThoseCreatedFromTheirContents() {
        List<Serializer> all = new ArrayList<>();
        Stream.of(BuiltIns.values())
                .forEach(family -> all.addAll(family.serializers().values()));
        Stream.of(ArrayList.class, HashMap.class, int[].class, String[].class)
                .forEach(each -> all.add(Serializers.of(each)));

        assertThat(all)
                .allSatisfy(each -> assertThat(each.descriptor().isMadeFromContents())
                        .as(each.descriptor().name())
                        .isEqualTo(each instanceof ImmutableCollectionSerializers));
    }
}
