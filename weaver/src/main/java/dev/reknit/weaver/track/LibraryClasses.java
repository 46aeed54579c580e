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
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Decides which classes of a state belong to a library or to another module. They are not woven, so the runtime treats
 * them alike under the agent and after a build. Safe for use by several threads.
 *
 * <p>Whether a class is woven as state depends on its origin: the module, jar or folder that it comes from.
 */
final class LibraryClasses {
    private final ClassIndex index;
    private final TrackingDecisions.Scope scope;

    /** The jars and folders that have classes with state or steps. */
    private final Set<Origin> homes = ConcurrentHashMap.newKeySet();

    /** The answers of {@link #needsWeaving}. */
    private final Map<String, Boolean> needsWeavingByName = new ConcurrentHashMap<>();

    LibraryClasses(ClassIndex index, TrackingDecisions.Scope scope) {
        this.index = index;
        this.scope = scope;
    }

    /** Registers the jar or folder of a class with state or steps as belonging to the application. */
    void addApplication(String name) {
        homes.add(index.origin(name));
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
            if (!isToBeWoven(each) && (each == type || SerialForms.isDefined(each, index))) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a class is a library class with its own serialized form. Such a class must stay unwoven, even if
     * the application has a subclass of it.
     */
    boolean hasForm(String name) {
        ClassModel type = index.find(name).orElse(null);
        return type != null && !isToBeWoven(type) && SerialForms.isDefined(type, index);
    }

    /**
     * Returns whether a class is neither declared as state, nor in the jar or folder of a checkpointed class. Such a
     * class may still be woven, because it needs weaving.
     */
    boolean isOutsideApplication(ClassModel type) {
        Origin origin = index.origin(type.name());
        return origin.kind() != Origin.Kind.OWN && !homes.contains(origin);
    }

    /**
     * Returns whether a class of another jar needs weaving only for durable state. Elsewhere it must remain a
     * library's, or a rate limiter that reads the time would be rolled back without a declaration.
     */
    boolean isWovenOnlyToBeSaved(ClassModel type) {
        return index.origin(type.name()).isJar()
                && isOutsideApplication(type)
                && !type.isWoven()
                && !type.name().startsWith("dev/reknit/")
                && !UnwovenClasses.mentionsReknit(Objects.requireNonNull(index.read(type.name())));
    }

    private boolean isToBeWoven(ClassModel type) {
        Origin origin = index.origin(type.name());
        if (Application.isWovenAsState(type)
                || origin.kind() == Origin.Kind.OWN
                || type.name().startsWith("dev/reknit/")) {
            return true;
        }
        if (homes.contains(origin)) {
            // The application's jar may bundle libraries, so a class there that needs its serialized form is exempt.
            return new Application(index, origin, /* prefix= */ null).weaves(type);
        }
        // A build cannot weave the classes of other modules and dependencies, but the agent can reach any jar.
        return !origin.isOutOfReach() && needsWeaving(type);
    }

    /** Returns whether a class would be saved or replayed wrongly without weaving, and is not excluded from weaving. */
    private boolean needsWeaving(ClassModel type) {
        Boolean known = needsWeavingByName.get(type.name());
        if (known == null) {
            known = !type.isWoven() && (UnwovenClasses.needsWeaving(type, index) || needsRecording(type));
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
     * Returns the superclasses in a state that must be tracked, because a class can be tracked only together with its
     * superclasses. Those that only library classes extend are omitted.
     *
     * @param isSaved whether the state is durable
     */
    Set<String> inherited(StateTypes types, boolean isSaved) {
        if (types.inherited().isEmpty()) {
            return Set.of();
        }
        Set<String> needed = new HashSet<>();
        for (String each : types.declared()) {
            ClassModel type = index.find(each).orElse(null);
            if (type != null && !contains(each) && (isSaved || !isWovenOnlyToBeSaved(type))) {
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
