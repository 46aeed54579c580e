package dev.reknit.jdbc;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import dev.reknit.weaver.ReknitPlugin;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import net.bytebuddy.build.Plugin;
import net.bytebuddy.dynamic.ClassFileLocator;

/** Loads the classes of a package, woven as in an application's build. */
public final class WovenClasses extends URLClassLoader {
    private static final String PACKAGE = "dev.reknit.jdbc.woven.";

    /** A system property with the prefix of the classes to weave, for a release that rejects some of the others. */
    public static final String ONLY = "woven.only";

    static final Path WOVEN = weave();

    private final UnaryOperator<String> edit;

    private WovenClasses(URL woven, UnaryOperator<String> edit) {
        super(new URL[] {woven}, WovenClasses.class.getClassLoader());
        this.edit = edit;
    }

    /** Creates an object from a separate copy of the classes, as in another process, typed by a shared interface. */
    public static <T> T make(Class<T> type, String name) {
        try {
            return type.cast(load(name).getDeclaredConstructor().newInstance());
        } catch (ReflectiveOperationException e) {
            throw new AssertionError(e);
        }
    }

    public static Class<?> load(String name) {
        return load(name, null);
    }

    /** Loads another version of a class. The edit must keep the length of each constant in a class file. */
    public static Class<?> load(String name, UnaryOperator<String> edit) {
        try {
            return new WovenClasses(WOVEN.toUri().toURL(), edit).loadClass(PACKAGE + name);
        } catch (IOException | ClassNotFoundException e) {
            throw new AssertionError(e);
        }
    }

    /** Takes precedence over the parent loader, which has the unwoven classes. */
    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> known = findLoadedClass(name);
            if (known != null) {
                return known;
            }
            return name.startsWith(PACKAGE) ? findClass(name) : super.loadClass(name, resolve);
        }
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        if (edit == null) {
            return super.findClass(name);
        }
        try {
            Path file = WOVEN.resolve(name.replace('.', '/') + ".class");
            byte[] bytes = edit.apply(Files.readString(file, ISO_8859_1)).getBytes(ISO_8859_1);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException e) {
            throw new ClassNotFoundException(name, e);
        }
    }

    private static Path weave() {
        try {
            Path classes = Path.of(WovenClasses.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toURI());
            Path some = Files.createTempDirectory("reknit-classes");
            Path woven = Files.createTempDirectory("reknit-woven");
            Runtime.getRuntime()
                    .addShutdownHook(new Thread(() -> Stream.of(some, woven).forEach(WovenClasses::delete)));
            Path folder = Path.of(PACKAGE.replace('.', '/'));
            Files.createDirectories(some.resolve(folder));
            try (Stream<Path> files = Files.list(classes.resolve(folder))) {
                for (Path each : files.toList()) {
                    if (each.getFileName().toString().startsWith(System.getProperty(ONLY, ""))) {
                        Files.copy(each, some.resolve(folder).resolve(each.getFileName()));
                    }
                }
            }
            new Plugin.Engine.Default()
                    .with(ClassFileLocator.ForClassLoader.of(WovenClasses.class.getClassLoader()))
                    .apply(some.toFile(), woven.toFile(), new Plugin.Factory.Simple(new ReknitPlugin()));
            return woven;
        } catch (IOException | URISyntaxException e) {
            throw new AssertionError(e);
        }
    }

    private static void delete(Path folder) {
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path each : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
