package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.model.ClassIndex;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class RuntimePartTest {
    private static RuntimePart neededBy(String... names) {
        return RuntimePart.neededBy(List.of(names).stream()
                .map(each -> each.getBytes(StandardCharsets.ISO_8859_1))
                .toList());
    }

    @Test
    void strongestPartThatAnyClassNames_isNeeded() {
        assertThat(neededBy("Ldev/reknit/runtime/Gate;")).isEqualTo(RuntimePart.POLICIES);
        assertThat(neededBy("dev/reknit/runtime/Gate", "dev/reknit/runtime/state/CheckpointGate"))
                .isEqualTo(RuntimePart.STATE);
        assertThat(neededBy("dev/reknit/runtime/encoding/types/Saveable", "dev/reknit/runtime/state/UndoLog"))
                .isEqualTo(RuntimePart.DURABLE);
    }

    @Test
    void partsOfTheRuntime_areFoundOnTheClassPath() {
        ClassIndex classPath = ClassIndex.of(RuntimePartTest.class.getClassLoader());
        for (RuntimePart each : List.of(RuntimePart.POLICIES, RuntimePart.STATE, RuntimePart.DURABLE)) {
            assertThat(each.isOn(classPath)).as(each.artifact()).isTrue();
        }
        assertThat(RuntimePart.STATE.isOn(ClassIndex.of(ClassLoader.getPlatformClassLoader())))
                .isFalse();
    }
}
