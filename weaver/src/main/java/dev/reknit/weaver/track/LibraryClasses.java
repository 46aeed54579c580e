package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.LibraryTransients;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.SerialForms;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * Decides which classes of a state belong to a library. They are not woven, so the runtime treats them alike under the
 * agent and after a build. Safe for use by several threads.
 */
final class LibraryClasses {
    private final ClassIndex index;
    private final TrackingDecisions.Scope scope;
    private final Set<String> seen = ConcurrentHashMap.newKeySet();
    private final Set<String> packages = ConcurrentHashMap.newKeySet();
    private final Set<String> origins = ConcurrentHashMap.newKeySet();

    LibraryClasses(ClassIndex index, TrackingDecisions.Scope scope) {
        this.index = index;
        this.scope = scope;
    }

    /**
     * Registers the packages, and the jar or folder, of a class with state or steps as belonging to the application.
     */
    void addApplication(String name) {
        if (seen.add(name)) {
            packages.add(Application.of(name).prefix());
            origins.add(scope.location(name));
        }
    }

    /**
     * Returns whether a class belongs to a library, or inherits the serialized form of a library class, as a generated
     * message class does.
     */
    boolean contains(String name) {
        ClassModel type = index.find(name).orElse(null);
        if (type == null || type.isWoven()) {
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

    private boolean isForeign(ClassModel type) {
        if (type.isWoven() || type.name().startsWith("dev/reknit/")) {
            return false;
        }
        for (String each : packages) {
            if (new Application(each).has(type.name())) {
                return false;
            }
        }
        String origin = scope.location(type.name());
        if (origins.contains(origin)) {
            // A class from the application's own jar may still be a library class, because the jar may bundle
            // libraries.
            return origin.startsWith("jar:") && SerialForms.isDefined(type, index);
        }
        return !needsWeaving(type);
    }

    /**
     * Returns whether a class must be woven to be saved correctly. Only woven code honours Reknit's annotations, and
     * treats transient fields as in application classes.
     */
    private boolean needsWeaving(ClassModel type) {
        byte[] classFile =
                scope.covers(type.name()) && !SerialForms.isDefined(type, index) ? index.read(type.name()) : null;
        if (classFile == null) {
            return false;
        }
        for (FieldModel each : type.fields()) {
            if ((each.access() & (Opcodes.ACC_TRANSIENT | Opcodes.ACC_STATIC)) == Opcodes.ACC_TRANSIENT
                    && !State.isData(each)) {
                return true;
            }
        }
        return new RawClassFile(classFile).hasTextBeginning(Marks.PACKAGE)
                || LibraryTransients.needInitializers(type, index)
                || LibraryTransients.areDerived(type, index);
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
            if (types.declared().isEmpty() ? !hasForm(each) : needed.contains(each)) {
                kept.add(each);
            }
        }
        return kept;
    }
}
