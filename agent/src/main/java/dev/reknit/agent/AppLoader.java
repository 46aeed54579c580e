package dev.reknit.agent;

import dev.reknit.Retry;
import dev.reknit.runtime.Gate;
import dev.reknit.weaver.Weaver;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.rules.RuleBook;
import dev.reknit.weaver.track.TrackingDecisions;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.ref.WeakReference;
import java.net.URL;
import java.security.CodeSource;
import java.security.ProtectionDomain;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The agent's state for one application class loader, which it holds weakly: the loader's weaver, with its rules and
 * tracking decisions. It also answers that weaver's questions about the loader, by reading its class files
 * ({@link ClassIndex.ClassFiles}) and telling which classes may be tracked ({@link TrackingDecisions.Scope}).
 * Thread-safe.
 */
final class AppLoader implements ClassIndex.ClassFiles, TrackingDecisions.Scope {
    private static final String ANNOTATION = "dev/reknit/Checkpointed.class";
    private static final String AGENT = "dev/reknit/agent/ReknitAgent";

    private final WeakReference<ClassLoader> loader;
    private final ClassIndex index = new ClassIndex(this);
    /** The jars and folders from which this loader has defined classes, by URL. */
    private final Map<String, ClassPathEntry> classPathEntries = new ConcurrentHashMap<>();

    private final Set<String> wovenAtLoad = ConcurrentHashMap.newKeySet();
    private final RuleFiles rules;
    private final AppLoaders appLoaders;
    private final TrackingDecisions tracking;

    // Computed on first use.
    private volatile @Nullable Boolean seesRuntime;
    private volatile @Nullable Weaver weaver;
    private volatile @Nullable Set<String> annotationLocations;

    private final ClassScan scan = new ClassScan(this);

    /** Null unless the option {@code library} is set. */
    final @Nullable LoadedLibraries libraries;

    /**
     * The class file that was read last. It is cached because several consecutive steps of weaving a class read its
     * superclass, and each read searches all modules of the JDK.
     */
    private volatile @Nullable ClassFile lastRead;

    private record ClassFile(String name, byte[] bytes) {}

    AppLoader(ClassLoader loader, RuleFiles rules, AppLoaders appLoaders) {
        this.loader = new WeakReference<>(loader);
        this.rules = rules;
        this.appLoaders = appLoaders;
        this.tracking = new TrackingDecisions(index, this);
        Options options = appLoaders.options();
        this.libraries = options.library().isEmpty() ? null : new LoadedLibraries(this, options);
    }

    TrackingDecisions tracking() {
        return tracking;
    }

    /** Returns the weaver for this loader, with its rules. */
    Weaver weaver() {
        Weaver known = weaver;
        return known != null ? known : makeWeaver();
    }

    private Weaver makeWeaver() {
        ClassLoader from = loader.get();
        RuleBook book = from == null ? RuleBook.EMPTY : rules.of(from);
        Weaver plain = appLoaders.everTracks() ? appLoaders.plainWeaver().with(tracking) : appLoaders.plainWeaver();
        if (book == null) {
            return plain; // This thread is still searching for the rules, so the weaver is not cached.
        }
        Weaver made = book.isEmpty() ? plain : plain.with(book.in(index));
        weaver = made;
        return made;
    }

    ClassScan scan() {
        return scan;
    }

    /** Returns the index of the class files that this loader sees. */
    ClassIndex index() {
        return index;
    }

    /** Returns whether recovery may instantiate a class that is missing from a durable class's allowlist. */
    boolean mayBeMade(String name, Set<String> allowlist) {
        return tracking.mayBeMade(name, allowlist);
    }

    /** Records that a class is loaded without being woven. */
    void leaveUntracked(String name) {
        tracking.letPass(name);
    }

    /**
     * Records that a class got new members when it was loaded. Every retransformation of the class must keep these
     * members.
     */
    void wovenAtLoad(String name) {
        wovenAtLoad.add(name);
    }

    /** Returns whether a class got new members when it was loaded. */
    boolean isWovenAtLoad(String name) {
        return wovenAtLoad.contains(name);
    }

    /** Returns whether woven classes of this loader would link to the agent's own runtime and annotations. */
    boolean seesRuntime() {
        Boolean known = seesRuntime;
        if (known == null) {
            known = finds(Gate.class) && finds(Retry.class);
            seesRuntime = known;
        }
        return known;
    }

    private boolean finds(Class<?> type) {
        try {
            return Class.forName(type.getName(), false, loader.get()) == type;
        } catch (ClassNotFoundException | LinkageError | RuntimeException hidden) {
            return false;
        }
    }

    // ---- the scope of tracking

    @Override
    public boolean covers(String name) {
        return appLoaders.mayTrack(name);
    }

    /**
     * Returns whether this loader defines a supertype of a class. The system loader defines every class that the JDK's
     * loaders lack. Any other loader is only known to define the supertypes that are in the same location as the
     * subclass.
     */
    @Override
    public boolean isOwn(String name, String subclass) {
        ClassLoader from = loader.get();
        if (from == null || appLoaders.options().isLibrary(name)) {
            return false;
        }
        if (from == ClassLoader.getSystemClassLoader()) {
            return true;
        }
        String location = Origin.in(from, name).location();
        return !location.isEmpty() && location.equals(Origin.in(from, subclass).location());
    }

    // ---- class files and their origins

    @Override
    public byte @Nullable [] read(String name) {
        ClassLoader from = loader.get();
        if (from == null) {
            return null;
        }
        ClassFile last = lastRead;
        if (last != null && last.name().equals(name)) {
            return last.bytes();
        }
        try (InputStream in = from.getResourceAsStream(name + ".class")) {
            if (in == null) {
                return null;
            }
            byte[] bytes = in.readAllBytes();
            lastRead = new ClassFile(name, bytes);
            return bytes;
        } catch (IOException failure) {
            throw new UncheckedIOException("cannot read " + name + ".class", failure);
        }
    }

    @Override
    public List<byte[]> resources(String path) {
        ClassLoader from = loader.get();
        return from == null ? List.of() : ClassIndex.resources(from, path);
    }

    /**
     * Returns the jar or folder of a class. The agent's options take precedence: an excluded class is out of reach, and
     * one that {@code state} selects is the application's own. A jar with Reknit's annotations bundles libraries.
     */
    @Override
    public Origin origin(String name) {
        ClassLoader from = loader.get();
        if (from == null || appLoaders.options().isLibrary(name)) {
            return Origin.DEPENDENCY;
        }
        Origin found = Origin.in(from, name);
        if (!appLoaders.options().covers(name)) {
            return found.isJar() ? Origin.DEPENDENCY : Origin.EXCLUDED;
        }
        if (appLoaders.options().isState(name)) {
            return Origin.OWN;
        }
        return found.isJar() && annotationLocations(from).contains(found.location())
                ? new Origin(Origin.Kind.BUNDLE, found.location())
                : found;
    }

    /**
     * Returns whether the jar of a class is known not to bundle the application's libraries. Reknit's annotations serve
     * as the sample library: they must be in a location other than the agent's jar, and not in the jar of the class.
     */
    boolean hasLibrariesApartFrom(String name, ClassLoader from) {
        Set<String> others = new HashSet<>(annotationLocations(from));
        others.remove(Origin.in(from, AGENT).location());
        return !others.isEmpty() && !others.contains(Origin.in(from, name).location());
    }

    /**
     * Returns the locations that contain Reknit's annotations, as an application's jar does if it bundles libraries.
     */
    private Set<String> annotationLocations(ClassLoader from) {
        Set<String> known = annotationLocations;
        if (known == null) {
            known = new HashSet<>();
            try {
                for (URL each : Collections.list(from.getResources(ANNOTATION))) {
                    known.add(each.toString().replace(ANNOTATION, ""));
                }
            } catch (IOException failure) {
                throw new UncheckedIOException("cannot find " + ANNOTATION, failure);
            }
            annotationLocations = known;
        }
        return known;
    }

    @Override
    public boolean isApplicationUndeclared() {
        return appLoaders.options().state().isEmpty();
    }

    /**
     * Returns whether a class or one of its supertypes has a Reknit annotation that subclasses inherit.
     *
     * @param domain the protection domain of a subclass, whose location is searched first
     */
    boolean passesOnAnnotations(String name, @Nullable ProtectionDomain domain) {
        return index.passesOnAnnotations(name, near(domain));
    }

    /** Returns the class files in the location of a class, which are read without the class loader. */
    ClassIndex.ClassFiles near(@Nullable ProtectionDomain domain) {
        return new Nearby(this, domain);
    }

    // A record instead of a lambda, because the first use of a lambda slows down start-up.
    private record Nearby(AppLoader owner, @Nullable ProtectionDomain domain) implements ClassIndex.ClassFiles {
        @Override
        public byte @Nullable [] read(String name) {
            CodeSource source = domain == null ? null : domain.getCodeSource();
            URL location = source == null ? null : source.getLocation();
            return location == null ? null : owner.classPathEntry(location).read(name);
        }
    }

    private ClassPathEntry classPathEntry(URL location) {
        // The key is a string, because URL.equals may query DNS.
        String key = location.toString();
        ClassPathEntry known = classPathEntries.get(key);
        if (known == null) {
            known = ClassPathEntry.at(location);
            classPathEntries.put(key, known);
        }
        return known;
    }
}
