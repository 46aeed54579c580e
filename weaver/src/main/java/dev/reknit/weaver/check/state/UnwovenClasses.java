package dev.reknit.weaver.check.state;

import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.model.Application;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.SerialForms;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the classes of libraries and other modules that are saved correctly only if they are woven. The agent
 * weaves them. A build cannot, and reports them.
 *
 * <p>Most differences concern transient fields. A woven class does not save them, and recovery reruns simple
 * initializers. An unwoven class that is not serializable has them saved like other fields. A class that defines its
 * own <i>serialized form</i> ({@link SerialForms}) is saved through that form, whatever its fields are.
 */
public final class UnwovenClasses {
    /** The remedy for a class of another module. */
    public static final String WEAVE_MODULE = "set state = true for Reknit's plugin in the module of that class";

    /** The instructions that assign null, 0 or false. */
    private static final Set<Integer> RESETTING = Set.of(
            Opcodes.ALOAD,
            Opcodes.ACONST_NULL,
            Opcodes.ICONST_0,
            Opcodes.LCONST_0,
            Opcodes.FCONST_0,
            Opcodes.DCONST_0,
            Opcodes.PUTFIELD);

    /** Matches helper types, which cannot be saved and contain no application data. */
    private static final Pattern HELPERS = Pattern.compile(
            "Ljava/(text/\\w+|util/function/\\w+|lang/(Class|Runnable|Thread|reflect/\\w+)|security/MessageDigest);");

    /** Matches the signatures of collections of callbacks. */
    private static final Pattern LISTENERS =
            Pattern.compile("Ljava/util/[\\w/]+<Ljava/(lang/Runnable|util/function/\\w+)[;<].*");

    private UnwovenClasses() {}

    /** Returns whether the agent weaves a class from another jar or folder. */
    public static boolean needWeaving(ClassModel type, ClassIndex index) {
        if (SerialForms.isDefined(type, index)) {
            return failure(type, index) != null;
        }
        byte[] classFile = index.read(type.name());
        return classFile != null
                && (hasTransientService(type)
                        || new RawClassFile(classFile).hasTextBeginning(Marks.PACKAGE)
                        || hasOnlyDerivedTransients(type, index)
                        || failure(type, index) != null);
    }

    /** Returns why objects of an unwoven class cannot be saved or recovered, as a relative clause; null if they can. */
    public static @Nullable String failure(ClassModel type, ClassIndex index) {
        if (SerialForms.isDefined(type, index)) {
            boolean isAnnotated = type.fields().stream().anyMatch(each -> !each.isTransient() && each.isEphemeral())
                    || type.methods().stream()
                            .anyMatch(each -> each.annotation(TransientFields.AFTER_RECOVERY)
                                    .isPresent());
            return isAnnotated ? "whose serialized form ignores @Ephemeral and @AfterRecovery" : null;
        }
        if (needsInitializers(type, index)) {
            return "whose transient fields recovery would neither restore nor initialize";
        }
        if (Application.isKnownLibrary(type.name()) || type.isInterface() || type.local()) {
            return null;
        }
        for (Map.Entry<String, Initializer> each :
                TransientInitializers.of(type, index).entrySet()) {
            if (!isReset(each.getValue())
                    && type.field(each.getKey())
                            .filter(UnwovenClasses::isUnsaveable)
                            .isPresent()) {
                return "whose transient field " + each.getKey() + " could be neither saved nor initialized";
            }
        }
        Set<String> named = UnsaveableState.namedByWeaving(type, index);
        return named.isEmpty()
                ? null
                : "whose constructor sets a comparator, clock or lock object (" + String.join(", ", named) + ")";
    }

    /** Returns whether objects of a class are saved or recovered differently if the class is not woven. */
    public static boolean differsFromWoven(ClassModel type, ClassIndex index) {
        return SerialForms.isDefined(type, index)
                || needWeaving(type, index)
                || unwovenHierarchy(type, index).stream()
                        .flatMap(each -> each.fields().stream())
                        .anyMatch(FieldModel::isTransient);
    }

    /** Returns the transient fields that an unwoven class saves, and that a woven one would not. */
    public static List<String> savedTransients(ClassModel type, ClassIndex index) {
        return Application.isKnownLibrary(type.name())
                ? List.of()
                : type.fields().stream()
                        .filter(each -> UnwovenHolder.role(each, type, index) == FieldRole.UNWOVEN)
                        .map(FieldModel::name)
                        .toList();
    }

    /** Returns whether the transient fields that {@code level} declares are not saved in an object of a class. */
    static boolean dropsTransients(ClassModel level, ClassModel type, Application application) {
        ClassIndex index = application.index();
        if (application.weaves(level)) {
            return true;
        }
        return application.has(level.name())
                && !SerialForms.isDefined(type, index)
                && (isSerializable(type, index)
                        || (!index.origin(level.name()).isOutOfReach() && needWeaving(level, index)));
    }

    /** Returns whether a class has a transient field whose type is not data. */
    private static boolean hasTransientService(ClassModel type) {
        return type.fields().stream().anyMatch(each -> each.isTransient() && !State.isData(each));
    }

    private static boolean isUnsaveable(FieldModel field) {
        return field.isEphemeral()
                || !State.isData(field)
                || HELPERS.matcher(field.descriptor()).matches();
    }

    /** Returns whether an initializer assigns null, 0 or false. */
    public static boolean isReset(Initializer initializer) {
        return initializer.code().stream().allMatch(each -> RESETTING.contains(each.opcode()));
    }

    /** Returns whether a serializable class has transient fields that only its constructor initializes. */
    private static boolean needsInitializers(ClassModel type, ClassIndex index) {
        return isConcrete(type)
                && isSerializable(type, index)
                && unwovenHierarchy(type, index).stream()
                        .flatMap(each -> TransientInitializers.of(each, index).values().stream())
                        .anyMatch(each -> !isReset(each));
    }

    /** Returns whether a class that is not serializable has transient fields, and all are {@link #isDerived}. */
    private static boolean hasOnlyDerivedTransients(ClassModel type, ClassIndex index) {
        if (!isConcrete(type) || isSerializable(type, index)) {
            return false;
        }
        boolean found = false;
        for (ClassModel level : unwovenHierarchy(type, index)) {
            for (FieldModel each : level.fields()) {
                if ((each.access() & (Opcodes.ACC_TRANSIENT | Opcodes.ACC_STATIC)) == Opcodes.ACC_TRANSIENT) {
                    if (!isDerived(level, each, index)) {
                        return false;
                    }
                    found = true;
                }
            }
        }
        return found;
    }

    /** Returns whether a field holds a helper or listeners, or caches the hash code. */
    private static boolean isDerived(ClassModel type, FieldModel field, ClassIndex index) {
        return HELPERS.matcher(field.descriptor()).matches()
                || LISTENERS.matcher(String.valueOf(field.signature())).matches()
                || cachesHash(type, field, index);
    }

    private static boolean cachesHash(ClassModel type, FieldModel field, ClassIndex index) {
        byte[] classFile = field.descriptor().matches("[IZ]|Ljava/lang/Integer;") ? index.read(type.name()) : null;
        return classFile != null
                && ClassModelReader.whole(classFile).method("hashCode", "()I").stream()
                        .flatMap(each -> each.writes().stream())
                        .anyMatch(each -> each.field().equals(field.name()));
    }

    /** Returns a class and its superclasses, except those of the platform and those that are woven as state. */
    private static List<ClassModel> unwovenHierarchy(ClassModel type, ClassIndex index) {
        return index.withSuperclasses(type).stream()
                .filter(each -> !RawClassFile.isPlatform(each.name()) && !Application.isWovenAsState(each))
                .toList();
    }

    private static boolean isConcrete(ClassModel type) {
        return (type.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_INTERFACE | Opcodes.ACC_ENUM)) == 0;
    }

    private static boolean isSerializable(ClassModel type, ClassIndex index) {
        return index.isSubtype(type.name(), "java/io/Serializable").orElse(false);
    }
}
