package dev.reknit.runtime;

import dev.reknit.Key;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.annotation.Annotation;
import java.lang.ref.SoftReference;
import java.lang.reflect.AnnotatedElement;
import java.lang.reflect.Method;
import java.net.URISyntaxException;
import java.net.URL;
import java.security.CodeSource;
import java.util.concurrent.atomic.AtomicReference;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/**
 * Returns the annotations that are declared on a class or method, as reflection does. Reflection generates a proxy class
 * for each annotation type and meta-annotation, which is slow in a new JVM, and which the AOT cache cannot hold. So the
 * annotations of a woven class are taken from {@linkplain ClassFileAnnotations its class file}, if that file is known to
 * be what the JVM has loaded:
 *
 * <ul>
 *   <li>One of the JDK's class loaders has defined the class, and no Java agent is present, so nothing has changed the
 *       class on its way from the file.
 *   <li>The file has the <i>stamp</i> that the class has passed to its gates, so it has not been rebuilt since.
 * </ul>
 *
 * <p>The weaver does not copy the values into the code, because a tool that edits or removes annotations after weaving
 * would miss that copy. Everything else is left to reflection. Thread-safe.
 */
final class DeclaredAnnotations extends ClassValue<AtomicReference<@Nullable SoftReference<ClassFileAnnotations>>> {
    /** The stamp of a class that has none. */
    static final long UNSTAMPED = 0;

    /** The files of woven classes. The value of any other class is of a JDK type, and so keeps no loader alive. */
    private static final DeclaredAnnotations FILES = new DeclaredAnnotations();

    private DeclaredAnnotations() {}

    @Override
    protected AtomicReference<@Nullable SoftReference<ClassFileAnnotations>> computeValue(Class<?> type) {
        return new AtomicReference<>();
    }

    /** Reads the class file of a woven class, unless that has been tried before. */
    static void prepare(Class<?> woven, long stamp) {
        if (stamp != UNSTAMPED && FILES.get(woven).get() == null) {
            FILES.get(woven).set(new SoftReference<>(read(woven, stamp)));
        }
    }

    private static @Nullable ClassFileAnnotations read(Class<?> woven, long stamp) {
        try {
            byte[] file = isLoadedUnchanged(woven) ? classFile(woven) : null;
            return file == null ? null : ClassFileAnnotations.of(woven, file, stamp);
        } catch (IOException | URISyntaxException | RuntimeException unreadable) {
            return null;
        }
    }

    // The JVM knows the package of its instrumentation only once it has started an agent. No method but the deprecated
    // one shows a package of the bootstrap loader.
    @SuppressWarnings("deprecation")
    private static boolean isLoadedUnchanged(Class<?> woven) {
        ClassLoader loader = woven.getClassLoader();
        return loader != null
                && loader.getClass().getModule() == Object.class.getModule()
                && Package.getPackage("sun.instrument") == null;
    }

    /** Reads from the code source, since a resource is sought in every module and jar, and opened through a URL. */
    private static byte @Nullable [] classFile(Class<?> woven) throws IOException, URISyntaxException {
        CodeSource source = woven.getProtectionDomain().getCodeSource();
        URL location = source == null ? null : source.getLocation();
        if (location == null || !location.getProtocol().equals("file")) {
            return null;
        }
        File place = new File(location.toURI());
        String name = woven.getName().replace('.', '/') + ".class";
        if (place.isDirectory()) {
            try (InputStream in = new FileInputStream(new File(place, name))) {
                return in.readAllBytes();
            }
        }
        // Like the loader, take the version of a multi-release jar that is meant for this JVM.
        try (JarFile jar = new JarFile(place, false, ZipFile.OPEN_READ, JarFile.runtimeVersion())) {
            ZipEntry entry = jar.getEntry(name);
            return entry == null ? null : jar.getInputStream(entry).readAllBytes();
        }
    }

    /** Like {@link AnnotatedElement#getDeclaredAnnotations}. The caller must not modify the result. */
    static Annotation[] of(AnnotatedElement element) {
        Annotation[] known = fromFile(element);
        return known != null ? known : element.getDeclaredAnnotations();
    }

    /** Like {@link AnnotatedElement#getDeclaredAnnotation}. */
    static <A extends Annotation> @Nullable A of(AnnotatedElement element, Class<A> type) {
        Annotation[] known = fromFile(element);
        if (known == null) {
            return element.getDeclaredAnnotation(type);
        }
        for (Annotation each : known) {
            if (each.annotationType() == type) {
                return type.cast(each);
            }
        }
        return null;
    }

    /** Like {@link Class#getAnnotation}, which also finds an inherited annotation. */
    static <A extends Annotation> @Nullable A presentOn(Class<?> owner, Class<A> type) {
        A own = of(owner, type);
        Class<?> above = owner.getSuperclass();
        // Only an annotation that a superclass has can be inherited.
        return own != null || above == null || presentOn(above, type) == null ? own : owner.getAnnotation(type);
    }

    /** Returns the index of the first parameter that is marked as the {@link Key}; -1 if there is none. */
    static int keyParameter(Method method) {
        ClassFileAnnotations file = file(method.getDeclaringClass());
        Annotation[][] known = file == null ? null : file.onParameters(method);
        Annotation[][] all = known != null ? known : method.getParameterAnnotations();
        for (int i = 0; i < all.length; i++) {
            for (Annotation each : all[i]) {
                if (each instanceof Key) {
                    return i;
                }
            }
        }
        return -1;
    }

    private static Annotation @Nullable [] fromFile(AnnotatedElement element) {
        ClassFileAnnotations file = element instanceof Method method
                ? file(method.getDeclaringClass())
                : element instanceof Class<?> type ? file(type) : null;
        return file == null ? null : file.on(element);
    }

    private static @Nullable ClassFileAnnotations file(Class<?> type) {
        SoftReference<ClassFileAnnotations> file = FILES.get(type).get();
        return file == null ? null : file.get();
    }
}
