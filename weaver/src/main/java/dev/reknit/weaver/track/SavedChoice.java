package dev.reknit.weaver.track;

import dev.reknit.runtime.state.CapturableTypes;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.track.NestMembers.Member;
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
    private final Superclasses.Known known;
    private final Function<ClassModel, @Nullable String> durable;
    private final Injected injected;
    private final LibraryClasses libraries;
    private final Map<String, Optional<SavedClass>> chosen = new LinkedHashMap<>();

    /**
     * Prepares the selection.
     *
     * @param known tests whether a superclass in another nest is saveable
     * @param durable supplies the names for {@link SavedClass#classes}
     */
    SavedChoice(
            NestMembers nest,
            ClassIndex index,
            Superclasses.Known known,
            Function<ClassModel, @Nullable String> durable,
            LibraryClasses libraries) {
        this.libraries = libraries;
        this.nest = nest;
        this.index = index;
        this.known = known;
        this.durable = durable;
        this.injected = new Injected(index);
    }

    /** Returns the saveable classes, by internal name. */
    Map<String, SavedClass> choose() {
        Map<String, SavedClass> saved = new LinkedHashMap<>();
        for (Member each : nest.members().values()) {
            choose(each.type(), new HashSet<>()).ifPresent(one -> saved.put(one.name(), one));
        }
        return saved;
    }

    private Optional<SavedClass> choose(ClassModel type, Set<String> inProgress) {
        Optional<SavedClass> made = chosen.get(type.name());
        if (made == null && inProgress.add(type.name())) {
            made = make(type, inProgress);
            chosen.put(type.name(), made);
        }
        return made == null ? Optional.empty() : made;
    }

    private Optional<SavedClass> make(ClassModel type, Set<String> inProgress) {
        String parent = type.superName();
        if (parent == null
                || type.local()
                || (type.access() & NO_OBJECTS_OF_ITS_OWN) != 0
                || hasWhitespaceInNames(type)) {
            return Optional.empty();
        }
        Boolean isParentSaveable = isSaved(parent, type, inProgress);
        if (isParentSaveable == null || (!isParentSaveable && !isStatelessBase(parent, type))) {
            return Optional.empty();
        }
        List<FieldModel> fields = type.fields().stream().filter(State::has).toList();
        boolean made = !injected.isOnlyMadeByItsConstructor(type);
        String classes = durable.apply(type);
        boolean reflects = classes != null && Reflection.isReached(index, type, classes);
        return Optional.of(new SavedClass(
                type.name(),
                isParentSaveable,
                made,
                fields,
                classes,
                reflects,
                libraries.isOutsideApplication(type),
                libraries.assumedPattern(type)));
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
    private @Nullable Boolean isSaved(String parent, ClassModel subclass, Set<String> inProgress) {
        if (RawClassFile.isPlatform(parent)) {
            return false;
        }
        Member nestmate = nest.members().get(parent);
        return nestmate != null
                ? Boolean.valueOf(choose(nestmate.type(), inProgress).isPresent())
                : known.is(parent, subclass.name());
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
                && (type.fields().stream().allMatch(FieldModel::isStatic) || !libraries.hasForm(parent))
                && hasPlainConstructor(type, subclass)
                && isStatelessBase(type.superName(), type);
    }

    private static boolean hasPlainConstructor(ClassModel type, ClassModel subclass) {
        return type.method("<init>", "()V")
                .filter(each -> (each.access() & VISIBLE_TO_SUBCLASSES) != 0
                        || ((each.access() & Opcodes.ACC_PRIVATE) == 0
                                && type.packagePrefix().equals(subclass.packagePrefix())))
                .isPresent();
    }
}
