package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.model.ReadingMethods;
import java.util.Objects;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A method counts as reading only if its caller is woven again whenever it changes. */
class ReadingMethodsTest {
    private static final String CALLER = Type.getInternalName(ReadingMethodsTest.class);
    private static final String CALLEE = Type.getInternalName(Arithmetic.class);
    private static final Use CALL = new Use(false, CALLEE, "twice", "(I)I");

    private final ClassIndex loaded = ClassIndex.of(getClass().getClassLoader());

    static final class Arithmetic {
        private Arithmetic() {}

        static int twice(int value) {
            return 2 * value;
        }
    }

    @Test
    void calleeOfTheSameBuildOrFolder_reads() {
        assertThat(readsWith(Origin.OWN)).isTrue();
        assertThat(new ReadingMethods(loaded, CALLER).includes(CALL)).isTrue();
    }

    @Test
    void calleeThatCanBeReplacedAlone_mayWrite() {
        assertThat(readsWith(Origin.MODULE)).isFalse();
        assertThat(readsWith(Origin.DEPENDENCY)).isFalse();
        assertThat(readsWith(new Origin(Origin.Kind.JAR, "other.jar"))).isFalse();
    }

    @Test
    void engineThatKeepsWovenClasses_trustsNoCallee() {
        BuildTracking build = new BuildTracking(loaded::read, null);
        build.add(CALLER, Objects.requireNonNull(loaded.read(CALLER)));
        build.add(CALLEE, Objects.requireNonNull(loaded.read(CALLEE)));

        assertThat(new ReadingMethods(build.index(), CALLER).includes(CALL)).isFalse();
    }

    private boolean readsWith(Origin ofCallee) {
        ClassIndex index = new ClassIndex(new ClassIndex.ClassFiles() {
            @Override
            public byte @Nullable [] read(String name) {
                return loaded.read(name);
            }

            @Override
            public Origin origin(String name) {
                return name.equals(CALLEE) ? ofCallee : Origin.OWN;
            }
        });
        return new ReadingMethods(index, CALLER).includes(CALL);
    }
}
