package dev.reknit.weaver.track;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.track.NestMembers.Member;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Selects the saveable classes of a nest that occurs in durable state: those whose entire state is in fields of
 * saveable classes. Enums and records are excluded, since they are stored by name and by component. So are local and
 * anonymous classes, whose names change when others are added before them.
 */
final class SavedChoice {
    private static final int NO_OBJECTS_OF_ITS_OWN =
            Opcodes.ACC_INTERFACE | Opcodes.ACC_ENUM | Opcodes.ACC_RECORD | Opcodes.ACC_MODULE;
    private static final int VISIBLE_TO_SUBCLASSES = Opcodes.ACC_PUBLIC | Opcodes.ACC_PROTECTED;

    private final NestMembers nest;
    private final ClassIndex index;
    private final Superclasses.Known isSuperclassSaveable;
    private final Function<ClassModel, @Nullable String> allowlistOf;
    private final Injected injected;
    private final LibraryClasses libraries;

    /** The classes whose examination has begun. Damaged class files may extend each other in a cycle. */
    private final Set<String> visited = new HashSet<>();

    private final Map<String, SavedClass> chosen = new HashMap<>();

    /**
     * Prepares the selection.
     *
     * @param isSuperclassSaveable tests a superclass in another nest; yields null if that cannot be known
     * @param allowlistOf returns the names of the classes that the state of a durable class may contain, separated by
     *     commas; null for a class that is not durable
     */
    SavedChoice(
            NestMembers nest,
            ClassIndex index,
            Superclasses.Known isSuperclassSaveable,
            Function<ClassModel, @Nullable String> allowlistOf,
            LibraryClasses libraries) {
        this.libraries = libraries;
        this.nest = nest;
        this.index = index;
        this.isSuperclassSaveable = isSuperclassSaveable;
        this.allowlistOf = allowlistOf;
        this.injected = new Injected(index);
    }

    /** Returns the saveable classes, by internal name. */
    Map<String, SavedClass> choose() {
        Map<String, SavedClass> saved = new LinkedHashMap<>();
        for (Member each : nest.members().values()) {
            chooseOnce(each.type()).ifPresent(one -> saved.put(one.name(), one));
        }
        return saved;
    }

    /** Examines a class once, and returns its description if it is saveable. */
    private Optional<SavedClass> chooseOnce(ClassModel type) {
        boolean isFirstVisit = visited.add(type.name());
        if (isFirstVisit) {
            examine(type).ifPresent(saveable -> chosen.put(type.name(), saveable));
        }
        return Optional.ofNullable(chosen.get(type.name()));
    }

    private Optional<SavedClass> examine(ClassModel type) {
        String parent = type.superName();
        if (parent == null
                || type.local()
                || (type.access() & NO_OBJECTS_OF_ITS_OWN) != 0
                || hasWhitespaceInNames(type)) {
            return Optional.empty();
        }
        Boolean isParentSaveable = isSaveable(parent, type);
        if (isParentSaveable == null) {
            return Optional.empty(); // The generated methods must know whether to call those of the superclass.
        }
        if (!isParentSaveable && !isStatelessBase(parent, type)) {
            return Optional.empty();
        }
        List<FieldModel> fields = type.fields().stream().filter(State::has).toList();
        // A durable class is created by its own constructors, and a further one would confuse Spring's injection.
        boolean hasRecoveryConstructor = !injected.isOnlyMadeByItsConstructor(type);
        String allowlist = allowlistOf.apply(type);
        // No barrier sees a write by reflection, so the runtime must know which durable classes may make one.
        boolean mayWriteByReflection = allowlist != null && Reflection.isReached(index, type, allowlist);
        return Optional.of(new SavedClass(
                type.name(),
                isParentSaveable,
                hasRecoveryConstructor,
                fields,
                allowlist,
                mayWriteByReflection,
                libraries.isOutsideApplication(type)));
    }

    /**
     * Returns whether the name of a class or of a field contains whitespace. Such names cannot be saved, because the
     * constant that lists the fields separates names by spaces.
     */
    private static boolean hasWhitespaceInNames(ClassModel type) {
        return type.name().chars().anyMatch(Character::isWhitespace)
                || type.fields().stream().anyMatch(each -> each.name().chars().anyMatch(Character::isWhitespace));
    }

    /** Returns whether a superclass is saveable; null if that is not known. */
    private @Nullable Boolean isSaveable(String parent, ClassModel subclass) {
        if (RawClassFile.isPlatform(parent)) {
            return false;
        }
        Member nestmate = nest.members().get(parent);
        return nestmate != null
                ? Boolean.valueOf(chooseOnce(nestmate.type()).isPresent())
                : isSuperclassSaveable.is(parent, subclass.name());
    }

    /**
     * Returns whether a superclass and all classes above it are stateless, and have a no-argument constructor that a
     * subclass can call.
     */
    private boolean isStatelessBase(String parent, ClassModel subclass) {
        if (RawClassFile.isPlatform(parent)) {
            return CapturableTypes.holdsNothing(parent.replace('/', '.')) && !parent.equals("java/lang/Record");
        }
        ClassModel type = index.find(parent).orElse(null);
        return type != null
                && type.superName() != null
                && type.fields().stream().noneMatch(State::has)
                && !maySerializeUnsavedFields(type)
                && hasPlainConstructor(type, subclass)
                && isStatelessBase(type.superName(), type);
    }

    /** A library class with its own serialized form may keep data in any instance field, even a transient one. */
    private boolean maySerializeUnsavedFields(ClassModel type) {
        return !type.fields().stream().allMatch(FieldModel::isStatic) && libraries.hasForm(type.name());
    }

    private static boolean hasPlainConstructor(ClassModel type, ClassModel subclass) {
        return type.method("<init>", "()V")
                .filter(each -> (each.access() & VISIBLE_TO_SUBCLASSES) != 0
                        || ((each.access() & Opcodes.ACC_PRIVATE) == 0
                                && type.packagePrefix().equals(subclass.packagePrefix())))
                .isPresent();
    }
}
