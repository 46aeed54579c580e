package dev.reknit.weaver.fuzz;

import java.util.Map;

/** Loads a class file in its own class loader, and has the JVM link and verify it without running its initializer. */
final class Verified extends ClassLoader {
    private final Map<String, byte[]> others;

    private Verified(Map<String, byte[]> others) {
        super(Verified.class.getClassLoader());
        this.others = others;
    }

    /** Returns why a class fails to load or verify, or null if it succeeds. */
    static Throwable failure(byte[] classFile, Map<String, byte[]> others) {
        try {
            // Reflection links the types that it inspects, and constructors name fewer types than methods.
            var unused = load(classFile, others).getDeclaredConstructors();
            return null;
        } catch (Throwable failure) {
            return failure;
        }
    }

    /** Loads a class. */
    static Class<?> load(byte[] classFile, Map<String, byte[]> others) {
        return new Verified(others).defineClass(null, classFile, 0, classFile.length);
    }

    @Override
    protected Class<?> findClass(String name) throws ClassNotFoundException {
        byte[] other = others.get(name.replace('.', '/'));
        if (other == null) {
            throw new ClassNotFoundException(name);
        }
        return defineClass(name, other, 0, other.length);
    }
}
