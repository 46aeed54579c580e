package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.check.state.UnwovenClasses;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Origin;
import dev.reknit.weaver.model.SerialForms;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides which classes of a state belong to a library or to another module. They are not woven, so the runtime
 * treats them alike under the agent and after a build. Safe for use by several threads.
 *
 * <p>A class is <i>foreign</i> if it stays unwoven because of the jar or folder that it comes from. There are two
 * exceptions for classes that the agent can reach: those that would be saved or replayed wrongly without weaving, and
 * those that the deprecated <i>package rule</i> selects because they share a package prefix with a checkpointed class.
 */
final class LibraryClasses {
    private final ClassIndex index;
    private final TrackingDecisions.Scope scope;

    /** The jars and folders that have classes with state or steps. */
    private final Set<Application> applications = ConcurrentHashMap.newKeySet();

    /** The applications with the prefixes of the package rule. */
    private final Set<Application> byPackage = ConcurrentHashMap.newKeySet();

    /** The answers of {@link #needsWeaving}. */
    private final Map<String, Boolean> needsWeavingByName = new ConcurrentHashMap<>();

    LibraryClasses(ClassIndex index, TrackingDecisions.Scope scope) {
        this.index = index;
        this.scope = scope;
    }

    /** Registers the jar or folder of a class with state or steps as belonging to the application. */
    void addApplication(String name) {
        Application application = Application.of(index, name);
        applications.add(new Application(index, application.home(), null));
        byPackage.add(application);
    }

    /**
     * Returns whether a class belongs to a library, or inherits the serialized form of a library class, as a generated
     * message class does.
     */
    boolean contains(String name) {
        ClassModel type = index.find(name).orElse(null);
        if (type == null || Application.isWovenAsState(type)) {
            return false;
        }
        for (ClassModel each : index.withSuperclasses(type)) {
            if (isForeign(each) && (each == type || SerialForms.isDefined(each, index))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a class is a library class with a custom serialized form. Such a class must stay unwoven, even if
     * the application has a subclass of it.
     */
    boolean hasForm(String name) {
        ClassModel type = index.find(name).orElse(null);
        return type != null && isForeign(type) && SerialForms.isDefined(type, index);
    }

    /** Returns whether a class is neither declared as state, nor in the jar or folder of a checkpointed class. */
    boolean isOutsideApplication(ClassModel type) {
        Origin origin = index.origin(type.name());
        return origin.kind() != Origin.Kind.OWN && !applications.contains(new Application(index, origin, null));
    }

    /**
     * Returns the value of {@code state} that selects a class which only the package rule has woven; otherwise null.
     */
    @Nullable
    String assumedPattern(ClassModel type) {
        for (Application each : byPackage) {
            if (each.weavesByPackage(type) && isForeignByOrigin(type)) {
                return "".equals(each.prefix()) ? type.binaryName() : each.prefix() + "*";
            }
        }
        return null;
    }

    /** Returns whether a class stays unwoven because of its origin, and the package rule does not select it. */
    private boolean isForeign(ClassModel type) {
        return isForeignByOrigin(type) && assumedPattern(type) == null;
    }

    private boolean isForeignByOrigin(ClassModel type) {
        Origin origin = index.origin(type.name());
        if (Application.isWovenAsState(type)
                || origin.kind() == Origin.Kind.OWN
                || type.name().startsWith("dev/reknit/")) {
            return false;
        }
        Application home = new Application(index, origin, null);
        if (applications.contains(home)) {
            return !home.weaves(type);
        }
        return origin.isOutOfReach() || !needsWeaving(type);
    }

    private boolean needsWeaving(ClassModel type) {
        Boolean known = needsWeavingByName.get(type.name());
        if (known == null) {
            known = !type.isWoven() && (UnwovenClasses.needWeaving(type, index) || needsRecording(type));
            needsWeavingByName.put(type.name(), known);
        }
        return known && scope.covers(type.name());
    }

    /**
     * Returns whether a class reads the time or random values, which only woven code records for replay, and weaving it
     * leaves the stored bytes of its nest as they are.
     */
    private boolean needsRecording(ClassModel type) {
        byte[] classFile = Application.isKnownLibrary(type.name()) ? null : index.read(type.name());
        if (classFile == null || !Helpers.readsInputs(classFile)) {
            return false;
        }
        NestMembers nest = NestMembers.of(type, classFile, index);
        return nest != null
                && nest.members().values().stream()
                        .flatMap(each -> index.withSuperclasses(each.type()).stream())
                        .noneMatch(each -> SerialForms.isDefined(each, index)
                                || each.fields().stream().anyMatch(FieldModel::isTransient));
    }

    /**
     * Returns the superclasses of the types in a state, omitting superclasses that no woven class of the state needs.
     */
    Set<String> inherited(StateTypes types) {
        Set<String> needed = new HashSet<>();
        for (String each : types.declared()) {
            ClassModel type = index.find(each).orElse(null);
            if (type != null && !types.inherited().isEmpty() && !contains(each)) {
                for (ClassModel above : index.withSuperclasses(type)) {
                    needed.add(above.name());
                }
            }
        }
        Set<String> kept = new HashSet<>();
        for (String each : types.inherited()) {
            // Without declared types, no subclass tells which superclasses are needed.
            boolean isKept = types.declared().isEmpty() ? !hasForm(each) : needed.contains(each);
            if (isKept) {
                kept.add(each);
            }
        }
        return kept;
    }
}
