package dev.reknit.programs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Loads the sample classes in isolation from their own folder or jar, either as compiled or woven. */
final class Classes extends URLClassLoader {
    private final UnaryOperator<String> constants;

    /** The class of the program, relative to {@code com.acme}. */
    final String program;

    private Classes(URL[] places, UnaryOperator<String> constants, String program) {
        super(places, Classes.class.getClassLoader());
        this.program = program;
        this.constants = constants;
    }

    static Classes in(Path... places) {
        return new Classes(
                Stream.of(places).map(Classes::url).toArray(URL[]::new), UnaryOperator.identity(), "everyday.Everyday");
    }

    private static URL url(Path place) {
        try {
            return place.toUri().toURL();
        } catch (MalformedURLException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** The same classes, with an entry of their constant pools replaced by one of equal length. */
    Classes replacing(String constant, String replacement) {
        return new Classes(getURLs(), bytes -> constants.apply(bytes).replace(constant, replacement), program);
    }

    /** The same classes, with another program in the place of {@link #everyday}. */
    Classes running(String otherProgram) {
        return new Classes(getURLs(), constants, otherProgram);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        URL file = findResource(name.replace('.', '/') + ".class");
        if (file == null) {
            throw new ClassNotFoundException(name);
        }
        try (InputStream in = file.openStream()) {
            byte[] bytes =
                    constants.apply(new String(in.readAllBytes(), ISO_8859_1)).getBytes(ISO_8859_1);
            return defineClass(name, bytes, 0, bytes.length);
        } catch (IOException unreadable) {
            throw new ClassNotFoundException(name, unreadable);
        }
    }

    /** A new run of the program that uses all of them. */
    Program everyday() {
        return (Program) make(program);
    }

    /** Creates an object of a class, whose name is relative to {@code com.acme}. */
    Object make(String name) {
        try {
            return loadClass("com.acme." + name).getConstructor().newInstance();
        } catch (ReflectiveOperationException broken) {
            throw new AssertionError(broken);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        if (!name.startsWith("com.acme.")) {
            return super.loadClass(name, resolve);
        }
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            return loaded == null ? findClass(name) : loaded;
        }
    }
}
