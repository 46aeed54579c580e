package dev.reknit.weaver.model;

import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.runtime.state.fields.EphemeralSetting;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Finds classes by name and reads their class files, without loading them. Results are cached. Safe for use by several
 * threads.
 *
 * <p>The agent sees a class before its superclass is loaded, so it reads the superclass as a resource, from the jar of
 * the subclass. Loading it instead would leave it permanently unwoven: a class loaded during a transformation is not
 * passed to the transformer.
 */
public final class ClassIndex {
    /** The predecessor of the type at which {@link #passesOnAnnotations(String)} begins its search. */
    private static final String START_OF_SEARCH = "";

    private final ClassFiles files;
    private final Map<String, Optional<ClassModel>> known = new ConcurrentHashMap<>();
    private final Map<String, List<ClassModel>> services = new ConcurrentHashMap<>();
    /** The cached answers of {@link #passesOnAnnotations(String)}. */
    private final Map<String, Boolean> passOn = new ConcurrentHashMap<>();

    private final Map<String, Origin> origins = new ConcurrentHashMap<>();
    private final Map<String, Integer> otherFormats = new ConcurrentHashMap<>();
    private final ComposedAnnotations composedAnnotations = new ComposedAnnotations(this);
    private final ContextFields contextFields = new ContextFields(this);
    private final EphemeralTypes ephemerals;
    private final NamedConstants constants;
    private volatile @Nullable Set<String> inPlace;

    /** Null unless this index serves the weaving of a library. */
    private final @Nullable Library library;

    /** The classes of a library that is woven. */
    public interface Library {
        boolean contains(String name);

        /** Changes the fields of a model that has just been read, as the rules for libraries require. */
        void adjust(ClassModel type);
    }

    /** A source of class files. */
    @FunctionalInterface
    public interface ClassFiles {
        /**
         * Reads a class file.
         *
         * @param name the internal name, with slashes
         * @return the bytes, or null if there is no such class
         */
        byte @Nullable [] read(String name);

        /**
         * Reads all resources with a given path.
         *
         * @param path such as {@code META-INF/services/com.acme.Service}
         * @return their contents; empty if there are none, or if this source does not support resources
         */
        default List<byte[]> resources(String path) {
            return List.of();
        }

        /** Returns where a class comes from. By default, all classes are woven together. */
        default Origin origin(String name) {
            return Origin.OWN;
        }

        /** Returns whether it is unknown which classes of other jars and folders are the application's. */
        default boolean isApplicationUndeclared() {
            return false;
        }
    }

    /** The class files that a class loader can see. */
    private record Loaded(ClassLoader from) implements ClassFiles {
        @Override
        public byte @Nullable [] read(String name) {
            try (InputStream in = from.getResourceAsStream(name + ".class")) {
                return in == null ? null : in.readAllBytes();
            } catch (IOException failure) {
                throw new UncheckedIOException("cannot read " + name + ".class", failure);
            }
        }

        @Override
        public List<byte[]> resources(String path) {
            return ClassIndex.resources(from, path);
        }

        @Override
        public Origin origin(String name) {
            return Origin.in(from, name);
        }
    }

    /** Creates an index. */
    public ClassIndex(ClassFiles files) {
        this(files, /* library= */ null);
    }

    private ClassIndex(ClassFiles files, @Nullable Library library) {
        this.files = files;
        this.library = library;
        this.ephemerals = new EphemeralTypes(this, files);
        this.constants = new NamedConstants(this, files);
    }

    /** Returns the declarations of the constants that are saved by name. */
    public NamedConstants constants() {
        return constants;
    }

    /** Returns whether the application declares that a method, named with its class, runs a function in place. */
    public boolean runsInPlace(String method) {
        Set<String> declared = inPlace;
        if (declared == null) {
            declared = EphemeralSetting.names(files.resources(SourceProbe.FILE), SourceProbe.IN_PLACE);
            inPlace = declared;
        }
        return declared.contains(method);
    }

    /** Returns an index of the same classes, in which those of a library are the only ones that may be woven. */
    public ClassIndex forWeaving(Library woven) {
        return new ClassIndex(files, woven);
    }

    /** Returns whether this index serves the weaving of a library. */
    public boolean weavesLibrary() {
        return library != null;
    }

    /** Returns the declarations of what is not state. */
    public EphemeralTypes ephemerals() {
        return ephemerals;
    }

    /** Returns the fields whose values follow a call. */
    public ContextFields contextFields() {
        return contextFields;
    }

    /** As {@link ClassModelReader#whole}, with those declarations applied to the fields. */
    public ClassModel whole(byte[] classFile) {
        return declared(ClassModelReader.whole(classFile));
    }

    /** Returns the formats of the classes read so far that another release has woven, sorted by internal name. */
    public Map<String, Integer> otherFormats() {
        return new TreeMap<>(otherFormats);
    }

    private ClassModel declared(ClassModel type) {
        OptionalInt format = type.otherFormat();
        if (format.isPresent()) {
            otherFormats.put(type.name(), format.getAsInt());
        }
        if (library != null && library.contains(type.name())) {
            library.adjust(type);
        }
        return ephemerals.applyTo(type);
    }

    /** Returns an index of the classes that a class loader sees. A null loader stands for the bootstrap loader. */
    public static ClassIndex of(@Nullable ClassLoader loader) {
        return new ClassIndex(new Loaded(loader == null ? ClassLoader.getPlatformClassLoader() : loader));
    }

    /** Reads those of some files that exist. */
    public static List<byte[]> resources(List<Path> files) {
        List<byte[]> found = new ArrayList<>();
        for (Path each : files) {
            try {
                if (Files.exists(each)) {
                    found.add(Files.readAllBytes(each));
                }
            } catch (IOException failure) {
                throw new UncheckedIOException("cannot read " + each, failure);
            }
        }
        return found;
    }

    /** Reads all resources with a path from a class loader, omitting those that cannot be read. */
    public static List<byte[]> resources(ClassLoader from, String path) {
        List<byte[]> found = new ArrayList<>();
        List<URL> all;
        try {
            all = Collections.list(from.getResources(path));
        } catch (IOException unlisted) {
            return found;
        }
        for (URL each : all) {
            try (InputStream in = each.openStream()) {
                found.add(in.readAllBytes());
            } catch (IOException unreadable) {
                // The service files of the other jars still count.
            }
        }
        return found;
    }

    /**
     * Returns the class with an internal name; empty if it is not found or cannot be read. Method bodies are not read.
     */
    public Optional<ClassModel> find(String name) {
        Optional<ClassModel> found = known.get(name);
        if (found == null) {
            found = outline(name);
            known.put(name, found);
        }
        return found;
    }

    private Optional<ClassModel> outline(String name) {
        try {
            byte[] bytes = files.read(name);
            return bytes == null ? Optional.empty() : Optional.of(declared(ClassModelReader.outline(bytes)));
        } catch (RuntimeException | LinkageError unreadable) {
            return Optional.empty();
        }
    }

    /** Returns where the class with an internal name comes from. */
    public Origin origin(String name) {
        Origin found = origins.get(name);
        if (found == null) {
            found = findOrigin(name);
            origins.put(name, found);
        }
        return found;
    }

    private Origin findOrigin(String name) {
        if (library != null) {
            return library.contains(name) ? Origin.OWN : Origin.DEPENDENCY;
        }
        Origin found = files.origin(name);
        ClassModel type = found.equals(Origin.DEPENDENCY) ? null : find(name).orElse(null);
        return type != null && type.isOfNamedLibrary() ? Origin.DEPENDENCY : found;
    }

    boolean isApplicationUndeclared() {
        return library == null && files.isApplicationUndeclared();
    }

    /** Returns a class followed by its superclasses, up to the first that is missing or belongs to the platform. */
    public List<ClassModel> withSuperclasses(ClassModel type) {
        Map<String, ClassModel> all = new LinkedHashMap<>();
        ClassModel each = type;
        while (each != null && all.putIfAbsent(each.name(), each) == null) {
            String parent = each.superName();
            each = parent == null || RawClassFile.isPlatform(parent)
                    ? null
                    : find(parent).orElse(null);
        }
        return List.copyOf(all.values());
    }

    /** Whether {@code name} is {@code of} or a subtype of it; empty if a missing supertype leaves that unknown. */
    public Optional<Boolean> isSubtype(String name, String of) {
        if (name.equals(of) || of.equals("java/lang/Object")) {
            return Optional.of(true);
        }
        boolean complete = true;
        Set<String> seen = new HashSet<>();
        Deque<String> pending = new ArrayDeque<>();
        pending.add(name);
        for (String next = pending.poll(); next != null; next = pending.poll()) {
            if (next.equals(of)) {
                return Optional.of(true);
            }
            ClassModel type = seen.add(next) ? find(next).orElse(null) : null;
            if (type != null) {
                if (type.superName() != null) {
                    pending.add(type.superName());
                }
                pending.addAll(type.interfaces());
            } else if (find(next).isEmpty()) {
                complete = false;
            }
        }
        return complete ? Optional.of(false) : Optional.empty();
    }

    /** Whether a class or one of its supertypes is not found, so that the class could not be loaded. */
    public boolean isIncomplete(String name) {
        return isSubtype(name, /* of= */ "").isEmpty(); // No class has that name, so all supertypes are visited.
    }

    /** The bytes of a class file; null if it is not found. */
    public byte @Nullable [] read(String name) {
        return files.read(name);
    }

    /** As {@link #read}, but returns null on a failure, which is reported when that class is woven. */
    public byte @Nullable [] tryRead(String name) {
        try {
            return read(name);
        } catch (RuntimeException | LinkageError unreadable) {
            return null;
        }
    }

    /** Returns the providers of a service interface, from the files that {@link java.util.ServiceLoader} reads. */
    public List<ClassModel> services(String kind) {
        List<ClassModel> known = services.get(kind);
        if (known == null) {
            known = new ArrayList<>();
            for (byte[] each : files.resources("META-INF/services/" + kind)) {
                for (String line : new String(each, StandardCharsets.UTF_8).split("\\R")) {
                    int comment = line.indexOf('#');
                    String name = (comment < 0 ? line : line.substring(0, comment)).strip();
                    if (!name.isEmpty()) {
                        find(name.replace('.', '/')).ifPresent(known::add);
                    }
                }
            }
            services.put(kind, known);
        }
        return known;
    }

    // ---- inherited annotations

    /**
     * Whether a type, or any of its supertypes or annotations, has a Reknit annotation that other classes can inherit,
     * by extending it, implementing it or being annotated with it. False if unknown. Each class is read once, and only
     * the answer is cached.
     */
    public boolean passesOnAnnotations(String name) {
        return passesOnAnnotations(name, files);
    }

    /** Like {@link #passesOnAnnotations(String)}, but looks for class files in {@code first} before this index. */
    public boolean passesOnAnnotations(String name, ClassFiles first) {
        Boolean answer = passOn.get(name);
        if (answer != null) {
            return answer;
        }
        // Search breadth-first through the supertypes and annotations. A hit also answers for each type on the path to
        // it, and a miss for all visited types.
        Map<String, String> reachedFrom = new HashMap<>();
        Deque<String> pending = new ArrayDeque<>(List.of(name));
        reachedFrom.put(name, START_OF_SEARCH);
        for (String next = pending.poll(); next != null; next = pending.poll()) {
            Boolean cached = passOn.get(next);
            RawClassFile raw = cached == null ? raw(next, first) : null;
            if (Boolean.TRUE.equals(cached) || (raw != null && passesOn(raw))) {
                cacheHitsOnPath(next, reachedFrom);
                return true;
            }
            if (raw == null) {
                continue; // The type is unreadable, or known to pass on nothing.
            }
            for (String each : raw.annotationSources()) {
                // Visit each type only once, because damaged class files may form an inheritance cycle.
                if (!Marks.isOurs(each) && reachedFrom.putIfAbsent(each, next) == null) {
                    pending.add(each);
                }
            }
        }
        reachedFrom.keySet().forEach(each -> passOn.put(each, false));
        return false;
    }

    private void cacheHitsOnPath(String hit, Map<String, String> reachedFrom) {
        for (String each = hit; !each.equals(START_OF_SEARCH); each = reachedFrom.getOrDefault(each, START_OF_SEARCH)) {
            passOn.put(each, true);
        }
    }

    /** Records that a class has no annotations to pass on, so that its class file is not read for its subclasses. */
    public void recordUnannotated(String name) {
        passOn.putIfAbsent(name, false);
    }

    private @Nullable RawClassFile raw(String name, ClassFiles first) {
        byte[] bytes = bytes(name, first);
        return bytes == null ? null : new RawClassFile(bytes);
    }

    private static boolean passesOn(RawClassFile raw) {
        try {
            return raw.hasTextBeginning(Marks.PACKAGE)
                    && ClassModelReader.outline(raw.bytes()).passesOnAnnotations();
        } catch (ClassFileException unreadable) {
            return false;
        }
    }

    private byte @Nullable [] bytes(String name, ClassFiles first) {
        try {
            byte[] bytes = first.read(name);
            return bytes == null && first != files ? files.read(name) : bytes;
        } catch (RuntimeException | LinkageError unreadable) {
            return null;
        }
    }

    /**
     * Returns the annotation with a descriptor from the class itself, or else from the nearest superclass that has it.
     */
    public Optional<OnClass> annotation(ClassModel type, String descriptor) {
        Set<String> seen = new HashSet<>();
        for (ClassModel each = type; each != null && seen.add(each.name()); each = annotatedParent(each)) {
            Optional<AnnotationModel> own = each.annotation(descriptor);
            if (own.isPresent()) {
                return Optional.of(new OnClass(each, own.get()));
            }
        }
        return Optional.empty();
    }

    private @Nullable ClassModel annotatedParent(ClassModel type) {
        String parent = type.superName();
        return parent == null ? null : annotated(parent).orElse(null);
    }

    /** Returns the named type if it {@linkplain #passesOnAnnotations passes on} annotations; otherwise empty. */
    public Optional<ClassModel> annotated(String name) {
        return RawClassFile.isPlatform(name) || !passesOnAnnotations(name) ? Optional.empty() : find(name);
    }

    /** Returns the resolver of composed annotations. */
    ComposedAnnotations composedAnnotations() {
        return composedAnnotations;
    }

    /**
     * An annotation of a class.
     *
     * @param owner the class that declares it
     */
    public record OnClass(ClassModel owner, AnnotationModel annotation) {}
}
