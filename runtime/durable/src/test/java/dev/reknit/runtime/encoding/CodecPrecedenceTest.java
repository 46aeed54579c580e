package dev.reknit.runtime.encoding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.encoding.types.Codecs;
import dev.reknit.runtime.encoding.types.Serializers;
import java.io.File;
import java.math.MathContext;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.GregorianCalendar;
import java.util.List;
import java.util.Properties;
import java.util.UUID;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.atomic.DoubleAdder;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * An application's codec takes precedence over the serializer of a JDK class only if that belongs to one of the
 * families of {@code BuiltIns} that yield to codecs. The order of lookups must not matter.
 *
 * <p>Each case loads the runtime again, because codecs and serializers are looked up once.
 */
class CodecPrecedenceTest {
    private static final List<Class<?>> YIELDING =
            List.of(MathContext.class, GregorianCalendar.class, DoubleAdder.class, ArrayBlockingQueue.class);

    @TempDir
    Path services;

    /** The search for {@code Properties} initializes all families, and that for {@code String} none. */
    static Stream<Class<?>> usedFirst() {
        return Stream.concat(YIELDING.stream(), Stream.of(Properties.class, String.class));
    }

    @ParameterizedTest
    @MethodSource("usedFirst")
    void codec_winsOnlyOverNewerFamilies_whateverWasUsedBefore(Class<?> first) throws Exception {
        Thread thread = Thread.currentThread();
        ClassLoader before = thread.getContextClassLoader();
        try (URLClassLoader loader = runtimeWithCodecs()) {
            thread.setContextClassLoader(loader);
            @SuppressWarnings("unchecked")
            Predicate<Class<?>> usesCodec = (Predicate<Class<?>>)
                    loader.loadClass(UsesCodec.class.getName()).getConstructor().newInstance();

            assertThat(usesCodec.test(first)).isEqualTo(YIELDING.contains(first));
            assertThat(YIELDING).allMatch(usesCodec);
            assertThat(List.<Class<?>>of(UUID.class, Duration.class)).noneMatch(usesCodec);
        } finally {
            thread.setContextClassLoader(before);
        }
    }

    private URLClassLoader runtimeWithCodecs() throws Exception {
        Files.writeString(
                Files.createDirectories(services.resolve("META-INF/services")).resolve(StateCodec.class.getName()),
                Stream.of(Context.class, Days.class, Adder.class, Queue.class, Id.class, Time.class)
                        .map(Class::getName)
                        .collect(Collectors.joining("\n")));
        List<URL> path = new ArrayList<>(List.of(services.toUri().toURL()));
        for (String each : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
            path.add(Path.of(each).toUri().toURL());
        }
        return new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
    }

    public static final class UsesCodec implements Predicate<Class<?>> {
        @Override
        public boolean test(Class<?> type) {
            return Serializers.of(type) == Codecs.of(type);
        }
    }

    /** A codec that is only looked up. */
    abstract static class Unused<T> implements StateCodec<T> {
        private final Class<T> type;

        Unused(Class<T> type) {
            this.type = type;
        }

        @Override
        public Class<T> type() {
            return type;
        }

        @Override
        public String name() {
            return type.getSimpleName();
        }

        @Override
        public int version() {
            return 1;
        }

        @Override
        public List<Object> parts(T value) {
            throw new UnsupportedOperationException();
        }

        @Override
        public T value(List<Object> parts, int version) {
            throw new UnsupportedOperationException();
        }
    }

    public static final class Context extends Unused<MathContext> {
        public Context() {
            super(MathContext.class);
        }
    }

    public static final class Days extends Unused<GregorianCalendar> {
        public Days() {
            super(GregorianCalendar.class);
        }
    }

    public static final class Adder extends Unused<DoubleAdder> {
        public Adder() {
            super(DoubleAdder.class);
        }
    }

    @SuppressWarnings("rawtypes") // A class literal is raw.
    public static final class Queue extends Unused<ArrayBlockingQueue> {
        public Queue() {
            super(ArrayBlockingQueue.class);
        }
    }

    public static final class Id extends Unused<UUID> {
        public Id() {
            super(UUID.class);
        }
    }

    public static final class Time extends Unused<Duration> {
        public Time() {
            super(Duration.class);
        }
    }
}
