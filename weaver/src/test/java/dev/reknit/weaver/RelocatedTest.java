package dev.reknit.weaver;

import static org.assertj.core.api.Assertions.assertThat;

import com.acme.Hopeful;
import dev.reknit.weaver.model.ClassIndex;
import java.io.IOException;
import java.io.UncheckedIOException;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.commons.ClassRemapper;
import net.bytebuddy.jar.asm.commons.Remapper;
import org.junit.jupiter.api.Test;

/** A shaded jar, in which Reknit's packages are relocated but its service files keep the old names. */
class RelocatedTest {
    private static final String OLD = "dev/reknit/";
    private static final String NEW = "shop/internal/reknit/";

    private static final class Renamed extends Remapper {
        @Override
        public String map(String name) {
            return name.startsWith(OLD) ? NEW + name.substring(OLD.length()) : name;
        }
    }

    private static final class Relocating extends ClassLoader {
        Relocating() {
            super(RelocatedTest.class.getClassLoader());
        }

        @Override
        protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
            boolean own = name.startsWith(NEW.replace('/', '.')) || name.equals(Hopeful.class.getName());
            synchronized (getClassLoadingLock(name)) {
                Class<?> loaded = findLoadedClass(name);
                return loaded != null ? loaded : own ? define(name) : super.loadClass(name, resolve);
            }
        }

        private Class<?> define(String name) throws ClassNotFoundException {
            byte[] classFile = renamed(name.replace('.', '/'));
            return defineClass(name, classFile, 0, classFile.length);
        }

        private byte[] renamed(String name) throws ClassNotFoundException {
            String old = name.startsWith(NEW) ? OLD + name.substring(NEW.length()) : name;
            try (var in = getParent().getResourceAsStream(old + ".class")) {
                if (in == null) {
                    throw new ClassNotFoundException(name);
                }
                byte[] classFile = in.readAllBytes();
                ClassIndex index = ClassIndex.of(getParent());
                byte[] woven = old.equals(name)
                        ? Weaver.standard().weave(classFile, index).classFile()
                        : null;
                ClassWriter writer = new ClassWriter(0);
                new ClassReader(woven == null ? classFile : woven).accept(new ClassRemapper(writer, new Renamed()), 0);
                return writer.toByteArray();
            } catch (IOException failure) {
                throw new UncheckedIOException(failure);
            }
        }
    }

    @Test
    void relocatedRuntime_hasItsPolicies() throws ReflectiveOperationException {
        Class<?> type = new Relocating().loadClass(Hopeful.class.getName());
        assertThat(type.getAnnotations()[0].annotationType().getName()).startsWith("shop.internal.reknit.");
        assertThat(type.getMethod("call").invoke(type.getConstructor().newInstance()))
                .isEqualTo("second");
    }
}
