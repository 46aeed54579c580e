package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BuiltInsTest {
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
}
