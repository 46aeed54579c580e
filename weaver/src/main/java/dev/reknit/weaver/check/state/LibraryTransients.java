package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.SerialForms;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import net.bytebuddy.jar.asm.Opcodes;

/** Recognizes the library classes whose transient fields are recovered correctly only if the class is woven. */
public final class LibraryTransients {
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

    private LibraryTransients() {}

    /** Returns whether a serializable class has transient fields that only its constructor initializes. */
    public static boolean needInitializers(ClassModel type, ClassIndex index) {
        return isConcrete(type)
                && isSerializable(type, index)
                && !SerialForms.isDefined(type, index)
                && levels(type, index).stream()
                        .flatMap(each -> TransientInitializers.of(each, index).values().stream())
                        .flatMap(each -> each.code().stream())
                        .anyMatch(each -> !RESETTING.contains(each.opcode()));
    }

    /** Returns whether all transient fields of a class that is not serializable are helpers, or cache its hash code. */
    public static boolean areDerived(ClassModel type, ClassIndex index) {
        if (!isConcrete(type) || isSerializable(type, index)) {
            return false;
        }
        boolean found = false;
        for (ClassModel level : levels(type, index)) {
            for (FieldModel each : level.fields()) {
                if ((each.access() & (Opcodes.ACC_TRANSIENT | Opcodes.ACC_STATIC)) == Opcodes.ACC_TRANSIENT) {
                    if (!HELPERS.matcher(each.descriptor()).matches() && !cachesHash(level, each, index)) {
                        return false;
                    }
                    found = true;
                }
            }
        }
        return found;
    }

    private static boolean cachesHash(ClassModel type, FieldModel field, ClassIndex index) {
        byte[] classFile = field.descriptor().matches("[IZ]|Ljava/lang/Integer;") ? index.read(type.name()) : null;
        return classFile != null
                && ClassModelReader.whole(classFile).method("hashCode", "()I").stream()
                        .flatMap(each -> each.writes().stream())
                        .anyMatch(each -> each.field().equals(field.name()));
    }

    private static List<ClassModel> levels(ClassModel type, ClassIndex index) {
        return index.withSuperclasses(type).stream()
                .filter(each -> !RawClassFile.isPlatform(each.name()) && !each.isWoven())
                .toList();
    }

    private static boolean isConcrete(ClassModel type) {
        return (type.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_INTERFACE | Opcodes.ACC_ENUM)) == 0;
    }

    private static boolean isSerializable(ClassModel type, ClassIndex index) {
        return index.isSubtype(type.name(), "java/io/Serializable").orElse(false);
    }
}
