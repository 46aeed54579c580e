package dev.reknit.runtime.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Retry;
import java.io.ByteArrayInputStream;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.constant.ClassDesc;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.Vector;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

/** The facts that {@code ClassCode} reads from a class file. */
class ClassCodeTest {
    @Retry(maxRetries = 3)
    static final class Handlers {
        void before() {}

        void inside() {}

        void after() {}

        void use(Runnable task) {}

        @Retry(delay = 0, jitter = 0)
        void withFinally(int choice) {
            switch (choice) { // An instruction whose length depends on its offset.
                case 1, 2, 3 -> before();
                default -> {}
            }
            try {
                use(this::inside);
            } finally {
                after();
            }
        }

        void catchingErrors() {
            before();
            try {
                inside();
            } catch (Error _) {
                after();
            }
        }

        void catchingExceptions() {
            try {
                inside();
            } catch (RuntimeException _) {
                after();
            }
        }

        void withBlock() {
            before();
            synchronized (this) {
                inside();
            }
            after();
        }

        static synchronized void withModifier(Handlers handlers) {
            handlers.inside();
        }
    }

    @Test
    void underHandlers_hasTheUsesWhoseErrorsTheMethodSees() throws IOException {
        assertThat(ClassCode.underHandlers(Handlers.class))
                .containsEntry("withFinally(I)V", Set.of("use", "inside"))
                .containsEntry("catchingErrors()V", Set.of("inside"))
                .containsEntry("catchingExceptions()V", Set.of())
                .containsEntry("withBlock()V", Set.of("inside"))
                .containsEntry("withModifier(" + Handlers.class.descriptorString() + ")V", Set.of("inside"));
    }

    @Test
    void annotationAttributes_areTheWrittenOnes() throws IOException {
        String retry = Retry.class.descriptorString();

        assertThat(ClassCode.annotationAttributes(Handlers.class))
                .isEqualTo(Map.of(retry, Set.of("maxRetries"), "withFinally(I)V" + retry, Set.of("delay", "jitter")));
    }

    @Test
    void namedClasses_includeCaughtOnes() throws IOException {
        assertThat(ClassCode.namedClasses(Handlers.class)).contains("java.lang.Error", "java.lang.RuntimeException");
    }

    @Test
    void synchronizes_findsBlocksModifiersAndOrderedWrites() throws IOException {
        assertThat(ClassCode.synchronizes(Handlers.class)).isTrue();
        assertThat(ClassCode.synchronizes(Vector.class)).isTrue();
        assertThat(ClassCode.synchronizes(ConcurrentLinkedQueue.class)).isTrue();
        assertThat(ClassCode.synchronizes(ArrayList.class)).isFalse();
    }

    @Test
    void classWithoutAFile_isRejected() {
        Runnable lambda = () -> {};

        assertThatThrownBy(() -> ClassCode.namedClasses(lambda.getClass())).isInstanceOf(FileNotFoundException.class);
    }

    @Test
    void truncatedFile_isRejected() {
        byte[] file = ClassFile.of().build(ClassDesc.of("Truncated"), _ -> {});
        Class<?> type = new ClassLoader() {
            Class<?> define() {
                return defineClass(null, file, 0, file.length);
            }

            @Override
            public InputStream getResourceAsStream(String name) {
                return new ByteArrayInputStream(Arrays.copyOf(file, file.length / 2));
            }
        }.define();

        assertThatThrownBy(() -> ClassCode.namedClasses(type))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("malformed");
    }
}
