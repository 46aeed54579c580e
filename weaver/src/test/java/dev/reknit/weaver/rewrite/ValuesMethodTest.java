package dev.reknit.weaver.rewrite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.reknit.Idempotent;
import dev.reknit.Retry;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.SimpleRemapper;
import net.bytebuddy.utility.OpenedClassReader;
import org.junit.jupiter.api.Test;

/** Woven classes whose surroundings differ at run time from those that the weaver has seen. */
class ValuesMethodTest {
    private static final ClassIndex INDEX = ClassIndex.of(ValuesMethodTest.class.getClassLoader());

    public static class Busy extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    public static class Absent extends RuntimeException {
        private static final long serialVersionUID = 1;
    }

    public interface Port {}

    @Idempotent(false)
    public interface LaterPort {}

    public static class Service implements Consumer<AtomicInteger>, Port {
        @Override
        @Retry(maxRetries = 2, jitter = 0, retryOn = Busy.class)
        public void accept(AtomicInteger attempts) {
            attempts.incrementAndGet();
            throw new Busy();
        }

        @Retry(abortOn = Absent.class)
        public void optional() {}
    }

    @Retry(maxRetries = 2, jitter = 0)
    @Retention(RetentionPolicy.RUNTIME)
    public @interface Remote {}

    @Retry(maxRetries = 2, jitter = 0)
    @Idempotent(false)
    @Retention(RetentionPolicy.RUNTIME)
    public @interface LaterRemote {}

    public static class Composed implements Consumer<AtomicInteger> {
        @Override
        @Remote
        public void accept(AtomicInteger attempts) {
            attempts.incrementAndGet();
            throw new Busy();
        }
    }

    /** Defines renamed copies of the classes above, as an obfuscator would; it lacks {@link Absent}. */
    private static final class Obfuscated extends ClassLoader {
        private final Map<String, byte[]> files = new HashMap<>();

        /** Creates a loader in which a later version replaces the class that the service was woven with. */
        Obfuscated(Class<?> service, Class<?> wovenWith, Class<?> later) {
            super(ValuesMethodTest.class.getClassLoader());
            Map<Class<?>, String> names =
                    Map.of(service, "a", Busy.class, "b", Absent.class, "c", later, "d", ValuesMethodTest.class, "e");
            Map<String, String> renamed = new HashMap<>(Map.of(Type.getInternalName(wovenWith), "d"));
            names.forEach((type, name) -> renamed.put(Type.getInternalName(type), name));
            names.forEach((type, name) -> {
                byte[] plain = Objects.requireNonNull(INDEX.read(Type.getInternalName(type)));
                byte[] woven =
                        type == service ? Weaver.standard().weave(plain, INDEX).classFile() : plain;
                files.put(name, rename(Objects.requireNonNull(woven), renamed));
            });
            files.remove("c");
        }

        private static byte[] rename(byte[] classFile, Map<String, String> names) {
            ClassWriter writer = new ClassWriter(0);
            new ClassReader(classFile)
                    .accept(new ClassRemapper(writer, new SimpleRemapper(OpenedClassReader.ASM_API, names)), 0);
            return writer.toByteArray();
        }

        @Override
        protected Class<?> findClass(String name) throws ClassNotFoundException {
            byte[] classFile = files.get(name);
            return classFile == null ? super.findClass(name) : defineClass(name, classFile, 0, classFile.length);
        }
    }

    @Test
    void renamedException_isRetried_althoughAnotherMethodNamesAnAbsentOne() throws Exception {
        assertThat(attempts(Service.class, Port.class, Port.class)).isEqualTo(3);
    }

    @Test
    void qualifierThatAnInterfaceGainsLater_applies() throws Exception {
        assertThat(attempts(Service.class, Port.class, LaterPort.class)).isEqualTo(1);
    }

    @Test
    void qualifierThatAComposedAnnotationGainsLater_applies() throws Exception {
        assertThat(attempts(Composed.class, Remote.class, Remote.class)).isEqualTo(3);
        assertThat(attempts(Composed.class, Remote.class, LaterRemote.class)).isEqualTo(1);
    }

    @SuppressWarnings("unchecked")
    private static int attempts(Class<?> type, Class<?> wovenWith, Class<?> later) throws ReflectiveOperationException {
        Consumer<AtomicInteger> service = (Consumer<AtomicInteger>) new Obfuscated(type, wovenWith, later)
                .loadClass("a")
                .getConstructor()
                .newInstance();
        AtomicInteger attempts = new AtomicInteger();
        assertThatThrownBy(() -> service.accept(attempts))
                .extracting(thrown -> thrown.getClass().getName())
                .isEqualTo("b");
        return attempts.get();
    }
}
