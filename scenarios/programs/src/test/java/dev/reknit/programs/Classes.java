package dev.reknit.programs;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.IOException;
import java.io.InputStream;
import java.net.MalformedURLException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.function.UnaryOperator;

/** The ordinary classes, loaded apart from a folder or jar of their own: as the compiler wrote them, or woven. */
final class Classes extends URLClassLoader {
    private final UnaryOperator<String> constants;

    /** Gives the name of the file for that of a class. */
    private final UnaryOperator<String> files;

    private Classes(URL place, UnaryOperator<String> constants, UnaryOperator<String> files) {
        super(new URL[] {place}, Classes.class.getClassLoader());
        this.constants = constants;
        this.files = files;
    }

    static Classes in(Path place) {
        try {
            return new Classes(place.toUri().toURL(), UnaryOperator.identity(), UnaryOperator.identity());
        } catch (MalformedURLException impossible) {
            throw new AssertionError(impossible);
        }
    }

    /** The same classes, with an entry of their constant pools replaced by one of equal length. */
    Classes replacing(String constant, String replacement) {
        return new Classes(getURLs()[0], bytes -> constants.apply(bytes).replace(constant, replacement), files);
    }

    /** A release in which a part of all names is replaced by one of equal length. It lacks the classes of all others. */
    Classes renaming(String part, String replacement) {
        return new Classes(
                getURLs()[0],
                bytes -> constants.apply(bytes).replace(part, replacement),
                name -> name.contains(replacement) ? name.replace(replacement, part) : name.replace(part, "absent"));
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        URL file = findResource(files.apply(name).replace('.', '/') + ".class");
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
        return (Program) make("Everyday");
    }

    /** A new object of one of them. */
    Object make(String name) {
        try {
            return loadClass("com.acme.everyday." + name).getConstructor().newInstance();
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
