package dev.reknit.weaver.track;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.state.Marked;
import java.lang.reflect.Constructor;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A constructor checks the dirty flag of its object as soon as other code may have the object. */
@SuppressWarnings("unused")
class ConstructorDirtyFlagsTest {
    static final class AsArgument {
        int size;

        AsArgument(Consumer<Object> watch) {
            watch.accept(this);
            size = 1;
        }
    }

    static final class AsReceiver {
        int size;

        AsReceiver(Consumer<Object> watch) {
            show(watch);
            size = 1;
        }

        private void show(Consumer<Object> watch) {
            watch.accept(this);
        }
    }

    static final class InAField {
        Object self;
        int size;

        InAField(Consumer<Object> watch) {
            self = this;
            watch.accept(self);
            size = 1;
        }
    }

    static final class InAnArray {
        int size;

        InAnArray(Consumer<Object> watch) {
            Object[] all = {this};
            watch.accept(all[0]);
            size = 1;
        }
    }

    static final class InALambda {
        int size;

        InALambda(Consumer<Object> watch) {
            Supplier<Object> self = () -> this;
            watch.accept(self.get());
            size = 1;
        }
    }

    static final class InALoop {
        int size;

        InALoop(Consumer<Object> watch) {
            for (int i = 0; i < 2; i++) {
                size = i;
                if (i == 0) {
                    watch.accept(this);
                }
            }
        }
    }

    static class Showing {
        Showing(Consumer<Object> watch) {
            watch.accept(this);
        }
    }

    static final class ByTheSuperclass extends Showing {
        int size;

        ByTheSuperclass(Consumer<Object> watch) {
            super(watch);
            size = 1;
        }
    }

    static final class ByAnotherConstructor {
        int size;

        ByAnotherConstructor(Consumer<Object> watch) {
            this(watch, 0);
            size = 1;
        }

        private ByAnotherConstructor(Consumer<Object> watch, int any) {
            watch.accept(this);
        }
    }

    static final class Hidden {
        int size;
        String name;

        Hidden(Consumer<Object> watch) {
            name = String.valueOf(watch);
            size = name.length();
        }
    }

    private final Written written = new Written();

    private Object construct(Class<?> type) throws Exception {
        Constructor<?> constructor = new TrackedLoader(ConstructorDirtyFlagsTest.class)
                .loadClass(type.getName())
                .getDeclaredConstructor(Consumer.class);
        constructor.setAccessible(true);
        Consumer<Object> watch = each -> written.keep((Marked) each, 1);
        return constructor.newInstance(watch);
    }

    @ParameterizedTest
    @ValueSource(
            classes = {
                AsArgument.class,
                AsReceiver.class,
                InAField.class,
                InAnArray.class,
                InALambda.class,
                InALoop.class,
                ByTheSuperclass.class,
                ByAnotherConstructor.class
            })
    void writeAfterTheObjectHasEscaped_isReported(Class<?> type) throws Exception {
        Object made = construct(type);

        assertThat(written.reported()).containsExactly(made);
    }

    @Test
    void objectThatHasNotEscaped_isNotChecked() throws Exception {
        byte[][] file = new byte[1][];
        Class<?> unused = new TrackedLoader(bytes -> file[0] = bytes, ConstructorDirtyFlagsTest.class)
                .loadClass(Hidden.class.getName());

        assertThat(calledByConstructor(file[0])).contains(Names.BORN).doesNotContain(Names.WROTE);
    }

    private static List<String> calledByConstructor(byte[] file) {
        List<String> called = new ArrayList<>();
        MethodVisitor calls = new MethodVisitor(OpenedClassReader.ASM_API) {
            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                called.add(name);
            }
        };
        ClassVisitor constructors = new ClassVisitor(OpenedClassReader.ASM_API) {
            @Override
            public MethodVisitor visitMethod(
                    int access, String name, String descriptor, String signature, String[] exceptions) {
                return name.equals("<init>") ? calls : null;
            }
        };
        OpenedClassReader.of(file).accept(constructors, 0);
        return called;
    }
}
