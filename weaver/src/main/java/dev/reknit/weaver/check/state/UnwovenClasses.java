package dev.reknit.weaver.check.state;

import dev.reknit.runtime.state.fields.FieldRole;
import dev.reknit.weaver.check.Types;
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

    /** Matches utility types, such as formats and functions, which cannot be saved and contain no application data. */
    private static final Pattern UTILITY_TYPES = Pattern.compile(
            "Ljava/(text/\\w+|util/function/\\w+|lang/(Class|Runnable|Thread|reflect/\\w+)|security/MessageDigest);");

    /** Matches the signatures of collections of callbacks. */
    private static final Pattern LISTENERS =
            Pattern.compile("Ljava/util/[\\w/]+<Ljava/(lang/Runnable|util/function/\\w+)[;<].*");

    private UnwovenClasses() {}

    /**
     * Returns whether the agent weaves a class from another jar or folder. Besides a class that is
     * {@linkplain #whyUnsaveable unsaveable} without weaving, that is a class without a serialized form that:
     *
     * <ul>
     *   <li>has a transient lock, logger or other service, or only transient fields that hold derived values. Unwoven,
     *       the class could have these fields saved as if they were data;
     *   <li>or mentions one of Reknit's types, such as an annotation.
     * </ul>
     */
    public static boolean needsWeaving(ClassModel type, ClassIndex index) {
        if (SerialForms.isDefined(type, index)) {
            return whyUnsaveable(type, index) != null;
        }
        byte[] classFile = index.read(type.name());
        return classFile != null
                && (hasTransientService(type)
                        || mentionsReknit(classFile)
                        || hasOnlyDerivedTransients(type, index)
                        || whyUnsaveable(type, index) != null);
    }

    /** Returns whether a class file names one of Reknit's types. */
    public static boolean mentionsReknit(byte[] classFile) {
        return new RawClassFile(classFile).hasTextBeginning(Marks.PACKAGE);
    }

    /** Returns why objects of an unwoven class cannot be saved or recovered, as a relative clause; null if they can. */
    public static @Nullable String whyUnsaveable(ClassModel type, ClassIndex index) {
        if (SerialForms.isDefined(type, index)) {
            return hasAnnotationsThatFormIgnores(type)
                    ? "whose serialized form ignores @Ephemeral and @AfterRecovery"
                    : null;
        }
        if (!needingInitializers(type, index).isEmpty()) {
            return "whose transient fields recovery would neither restore nor initialize";
        }
        // The remaining reasons are values that a constructor creates. The runtime supports the known libraries by
        // name, an interface has no constructor, and weaving would not make a local class saveable.
        if (Application.isKnownLibrary(type.name()) || type.isInterface() || type.local()) {
            return null;
        }
        String field = initializedUnsaveableTransient(type, index);
        if (field != null) {
            return "whose transient field " + field + " could be neither saved nor initialized";
        }
        Set<String> fields = UnsaveableState.saveableOnlyIfWoven(type, index);
        return fields.isEmpty()
                ? null
                : "whose constructor sets a comparator, clock or lock object (" + String.join(", ", fields) + ")";
    }

    private static boolean hasAnnotationsThatFormIgnores(ClassModel type) {
        return type.fields().stream().anyMatch(each -> !each.isTransient() && each.hasEphemeralAnnotation())
                || type.methods().stream()
                        .anyMatch(each ->
                                each.annotation(TransientFields.AFTER_RECOVERY).isPresent());
    }

    /** Returns the first transient field that cannot be saved and has a real initializer; null if there is none. */
    private static @Nullable String initializedUnsaveableTransient(ClassModel type, ClassIndex index) {
        for (Map.Entry<String, Initializer> each :
                TransientInitializers.of(type, index).entrySet()) {
            if (!isReset(each.getValue())
                    && type.field(each.getKey())
                            .filter(UnwovenClasses::isUnsaveable)
                            .isPresent()) {
                return each.getKey();
            }
        }
        return null;
    }

    /**
     * Returns whether objects of a class are saved or recovered differently if the class is not woven. This is wider
     * than {@link #needsWeaving}: any serialized form or transient field makes a difference, even if it is harmless.
     */
    public static boolean differsFromWoven(ClassModel type, ClassIndex index) {
        return SerialForms.isDefined(type, index)
                || needsWeaving(type, index)
                || unwovenHierarchy(type, index).stream()
                        .flatMap(each -> each.fields().stream())
                        .anyMatch(FieldModel::isTransient);
    }

    /**
     * Returns the transient fields that an unwoven class saves, and that a woven one would not. Their role is
     * {@code UNWOVEN}: transient in an unwoven class that is not serializable.
     */
    public static List<String> savedTransients(ClassModel type, ClassIndex index) {
        return Application.isKnownLibrary(type.name())
                ? List.of()
                : type.fields().stream()
                        .filter(each -> UnwovenHolder.role(each, type, index) == FieldRole.UNWOVEN)
                        .map(FieldModel::name)
                        .toList();
    }

    /** Returns whether a registered codec may save a class, and so decides what is stored. */
    public static boolean hasCodec(ClassModel type, ClassIndex index) {
        return new TypeVerdicts(new Types(index)).hasCodec(type.name());
    }

    /**
     * Returns whether the transient fields of a class of the application are not saved; false for a library's class.
     *
     * @param declarer the class that declares the fields
     * @param type the class of the object, which is {@code declarer} or a subclass
     */
    static boolean dropsTransients(ClassModel declarer, ClassModel type, Application application) {
        ClassIndex index = application.index();
        if (application.weaves(declarer)) {
            return true;
        }
        if (!application.has(declarer.name()) || SerialForms.isDefined(type, index)) {
            return false; // A library's class, or one whose serialized form may write the fields.
        }
        // Default serialization omits transient fields, and so does a class that the agent weaves of its own accord.
        return isSerializable(type, index) || isWovenByAgent(declarer, index);
    }

    private static boolean isWovenByAgent(ClassModel type, ClassIndex index) {
        return !index.origin(type.name()).isOutOfReach() && needsWeaving(type, index);
    }

    /**
     * Returns whether a class has a transient field whose type is not data, such as a lock, a logger or an executor.
     */
    private static boolean hasTransientService(ClassModel type) {
        return type.fields().stream().anyMatch(each -> each.isTransient() && !State.isData(each));
    }

    private static boolean isUnsaveable(FieldModel field) {
        return !field.isEphemeralByDeclaration()
                && (field.isEphemeral()
                        || !State.isData(field)
                        || UTILITY_TYPES.matcher(field.descriptor()).matches());
    }

    /** Returns whether an initializer assigns null, 0 or false. */
    public static boolean isReset(Initializer initializer) {
        return initializer.code().stream().allMatch(each -> RESETTING.contains(each.opcode()));
    }

    /**
     * Returns the transient fields of a serializable class that only its constructor initializes, except the final ones
     * that are declared ephemeral, which the runtime checks.
     */
    public static List<FieldModel> needingInitializers(ClassModel type, ClassIndex index) {
        if (!isConcrete(type) || !isSerializable(type, index)) {
            return List.of();
        }
        return unwovenHierarchy(type, index).stream()
                .flatMap(declarer -> TransientInitializers.of(declarer, index).entrySet().stream()
                        .filter(each -> !isReset(each.getValue()))
                        .flatMap(each -> declarer.field(each.getKey()).stream()))
                .filter(each -> !each.isEphemeralByDeclaration() || (each.isTransient() && !each.isFinal()))
                .toList();
    }

    /** Returns whether the runtime rejects the objects of a class that is {@linkplain #whyUnsaveable unsaveable}. */
    public static boolean isRejectedAtRunTime(ClassModel type, ClassIndex index) {
        return !SerialForms.isDefined(type, index)
                && needingInitializers(type, index).isEmpty()
                && type.fields().stream().noneMatch(FieldModel::hasEphemeralAnnotation);
    }

    /** Returns whether a class that is not serializable has transient fields, and all are {@link #isDerived}. */
    private static boolean hasOnlyDerivedTransients(ClassModel type, ClassIndex index) {
        if (!isConcrete(type) || isSerializable(type, index)) {
            return false;
        }
        boolean found = false;
        for (ClassModel declarer : unwovenHierarchy(type, index)) {
            for (FieldModel each : declarer.fields()) {
                if ((each.access() & (Opcodes.ACC_TRANSIENT | Opcodes.ACC_STATIC)) == Opcodes.ACC_TRANSIENT) {
                    if (!isDerived(declarer, each, index)) {
                        return false;
                    }
                    found = true;
                }
            }
        }
        return found;
    }

    /** Returns whether a field holds a utility object or listeners, or caches the hash code. */
    private static boolean isDerived(ClassModel type, FieldModel field, ClassIndex index) {
        return UTILITY_TYPES.matcher(field.descriptor()).matches()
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
