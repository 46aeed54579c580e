package dev.reknit.weaver.track.twin;

import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.track.Survey;
import dev.reknit.weaver.track.TrackingDecisions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;

/**
 * Loads woven worlds with their own runtime, so that a defect can be seeded into either. The woven classes are loaded
 * after their owner, as with the agent.
 */
final class Universe extends ClassLoader {
    private static final String WORLDS = Universe.class.getPackageName();

    private final Weaver weaver;
    private final BiFunction<String, byte[], byte[]> defect;
    private final ClassIndex index;

    private Universe(ClassIndex index, Weaver weaver, BiFunction<String, byte[], byte[]> defect) {
        super(Universe.class.getClassLoader());
        this.index = index;
        this.weaver = weaver;
        this.defect = defect;
    }

    /** Returns a universe that logs changes. */
    static Universe tracked() {
        return withDefect((name, classFile) -> classFile);
    }

    /** Returns the reference universe, which copies everything when a scope opens. */
    static Universe copied() {
        return new Universe(index(), Weaver.standard(), (name, classFile) -> classFile);
    }

    /**
     * Returns a logging universe with a seeded defect.
     *
     * @param defect transforms runtime and woven class files, by name
     */
    static Universe withDefect(BiFunction<String, byte[], byte[]> defect) {
        ClassIndex index = index();
        return new Universe(index, Weaver.standard().with(TrackingDecisions.ofAll(index)), defect);
    }

    /** Returns a logging universe whose classes the weaver has all surveyed before weaving the first. */
    static Universe built() {
        return builtWithDefect((name, classFile) -> classFile);
    }

    /** The same, with a seeded defect. */
    static Universe builtWithDefect(BiFunction<String, byte[], byte[]> defect) {
        ClassIndex index = index();
        Weaver weaver = Weaver.standard().with(new TrackingDecisions(index, new Closed()));
        Survey survey = Objects.requireNonNull(weaver.survey(index));
        for (String each : List.of("World", "World$Inner", "World$Stop", "World$1", "Node", "Base", "Baton")) {
            survey.add(Objects.requireNonNull(index.read((WORLDS + "." + each).replace('.', '/')), each));
        }
        survey.finish();
        return new Universe(index, weaver, defect);
    }

    private static final class Closed implements TrackingDecisions.Scope {
        @Override
        public boolean covers(String name) {
            return true;
        }

        @Override
        public boolean isOwn(String name, String subclass) {
            return true;
        }

        @Override
        public boolean isClosed() {
            return true;
        }
    }

    private static ClassIndex index() {
        return ClassIndex.of(Universe.class.getClassLoader());
    }

    Player world() {
        try {
            return (Player) loadClass(WORLDS + ".World").getConstructor().newInstance();
        } catch (ReflectiveOperationException broken) {
            throw new AssertionError(broken);
        }
    }

    @Override
    protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
        synchronized (getClassLoadingLock(name)) {
            Class<?> loaded = findLoadedClass(name);
            if (loaded == null) {
                loaded = isOwn(name) ? define(name) : super.loadClass(name, resolve);
            }
            return loaded;
        }
    }

    private static boolean isOwn(String name) {
        String simple = name.substring(name.lastIndexOf('.') + 1);
        return name.startsWith("dev.reknit.runtime.")
                || (name.startsWith(WORLDS) && !simple.equals("Tape") && !simple.equals("Player"));
    }

    private Class<?> define(String name) throws ClassNotFoundException {
        byte[] classFile = read(name);
        if (name.startsWith(WORLDS)) {
            byte[] woven = weaver.weave(classFile, index).classFile();
            classFile = woven == null ? classFile : woven;
        }
        byte[] defined = defect.apply(name, classFile);
        return defineClass(name, defined, 0, defined.length);
    }

    private byte[] read(String name) throws ClassNotFoundException {
        try (InputStream in = getParent().getResourceAsStream(name.replace('.', '/') + ".class")) {
            if (in == null) {
                throw new ClassNotFoundException(name);
            }
            return in.readAllBytes();
        } catch (IOException broken) {
            throw new UncheckedIOException(broken);
        }
    }
}
