package dev.reknit.weaver.check.state;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import net.bytebuddy.jar.asm.Type;
import org.junit.jupiter.api.Test;

/** Which initializers of transient fields can also run for a recovered object. */
class TransientInitializersTest {
    static class Part {
        private final transient Lock lock = new ReentrantLock(true);
        private final transient Condition changed = lock.newCondition();
        private final transient long[] scratch = {1, 200_000};
        private transient int hash = -1;
        private final transient Object inEachConstructor;

        private final List<String> saved = new ArrayList<>();
        private final transient List<String> copy = new ArrayList<>(saved);
        private final transient List<String> filled = new ArrayList<>();
        private final transient int ofFilled = filled.size();
        private final transient String ofThis = String.valueOf(this);
        private final transient long created = System.nanoTime();
        private transient List<String> lazy = new ArrayList<>();
        private transient boolean valid = true;
        private transient int differs;
        private transient int conditional;
        private transient int overwritten = 1;

        Part(String name) {
            if (name.isEmpty()) {
                conditional = 1;
            }
            inEachConstructor = new Object();
            differs = 1;
            filled.add(name);
        }

        Part() {
            conditional = 1;
            inEachConstructor = new Object();
            differs = 2;
        }

        Part(int number) {
            this();
            overwritten = number;
        }

        void rebuild() {
            if (lazy == null || !valid) {
                lazy = new ArrayList<>(saved);
                valid = true;
            }
        }
    }

    @Test
    void onlyInitializersThatDependOnNothingElse_areFound() {
        ClassIndex index = ClassIndex.of(Part.class.getClassLoader());
        ClassModel part = index.find(Type.getInternalName(Part.class)).orElseThrow();

        assertThat(TransientInitializers.of(part, index).keySet())
                .containsExactly("lock", "changed", "scratch", "hash", "inEachConstructor");
    }
}
