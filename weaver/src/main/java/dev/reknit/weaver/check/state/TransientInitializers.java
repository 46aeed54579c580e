package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import java.util.LinkedHashMap;
import java.util.Map;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the field initializers that recovery can run without a constructor, such as {@code new ReentrantLock()}. Every
 * constructor must run the same initializer unconditionally. There are two searches:
 *
 * <ul>
 *   <li>{@link #of} is for transient fields. The initializer may consist of constants, utility classes of the JDK, and
 *       other fields that have such an initializer, and no constructor may use the field in another way. A field that
 *       the class compares with null stays null, and a boolean field that it assigns stays false, because code relies
 *       on these defaults to detect that it has to rebuild something.
 *   <li>{@link #ofSaved} is for saved fields. The initializer may call any code, but must use neither the object nor a
 *       constructor argument.
 * </ul>
 *
 * <p>{@link InitializerScan} finds the initializers in each constructor, and this class keeps those that all share.
 */
public final class TransientInitializers {

    private final ClassModel type;
    private final ClassIndex index;
    private final InitializerScan.Findings findings = new InitializerScan.Findings();

    /** Whether this is the search for saved fields, rather than for transient ones. */
    private final boolean ofSaved;

    private TransientInitializers(ClassModel type, ClassIndex index, boolean ofSaved) {
        this.ofSaved = ofSaved;
        this.type = type;
        this.index = index;
    }

    /** Returns the initializers of an unwoven class, by field, in the order in which they run. */
    public static Map<String, Initializer> of(ClassModel type, ClassIndex index) {
        for (FieldModel each : type.fields()) {
            if (each.isTransient()) {
                return new TransientInitializers(type, index, /* ofSaved= */ false).find();
            }
        }
        return Map.of();
    }

    /** Returns the initializers of saved fields that need neither the object nor an argument, by field. */
    public static Map<String, Initializer> ofSaved(ClassModel type, ClassIndex index) {
        return new TransientInitializers(type, index, /* ofSaved= */ true).find();
    }

    /**
     * The initializers of saved fields, by field.
     *
     * @param definite those whose value every constructor leaves in the field, as {@link #ofSaved} returns them
     * @param defaults the definite ones, and also those whose value some constructors overwrite, but not all
     */
    public record SavedInitializers(Map<String, Initializer> definite, Map<String, Initializer> defaults) {}

    /** Like {@link #ofSaved}, but also finds the initializers that only give a default value. */
    public static SavedInitializers ofSavedWithDefaults(ClassModel type, ClassIndex index) {
        TransientInitializers search = new TransientInitializers(type, index, /* ofSaved= */ true);
        Map<String, Initializer> definite = search.find();
        // Admit the fields that were excluded although one constructor keeps their initial value.
        search.findings.excluded.removeAll(search.findings.keptBySomeConstructor);
        return new SavedInitializers(definite, search.commonInitializers());
    }

    private Map<String, Initializer> find() {
        CodeUses.read(index, type.name(), this::visitorFor);
        return commonInitializers();
    }

    private @Nullable MethodVisitor visitorFor(String method) {
        if (method.startsWith("<init>")) {
            return new InitializerScan(type, index, ofSaved, findings);
        }
        return ofSaved ? null : new DefaultValueUses();
    }

    /**
     * Returns the initializers on which all constructors agree, and which read only fields that have an earlier one.
     */
    private Map<String, Initializer> commonInitializers() {
        Map<String, Initializer> found = new LinkedHashMap<>();
        if (!findings.constructors.isEmpty()) {
            findings.constructors.get(0).forEach((field, initializer) -> {
                if (isEligible(field)
                        && found.keySet().containsAll(initializer.fieldsRead())
                        && isInEveryConstructor(field, initializer)) {
                    found.put(field, initializer);
                }
            });
        }
        return found;
    }

    private boolean isEligible(String field) {
        return !findings.excluded.contains(field)
                && type.field(field)
                        .filter(each -> ofSaved ? State.has(each) : each.isTransient())
                        .isPresent();
    }

    private boolean isInEveryConstructor(String field, Initializer initializer) {
        return findings.constructors.stream().allMatch(each -> initializer.equals(each.get(field)));
    }

    /** Excludes the fields whose default value has a meaning. */
    private final class DefaultValueUses extends MethodVisitor {
        /** The field of this class that was read, if no other field access, call or jump has followed; else null. */
        private @Nullable String lastReadField;

        DefaultValueUses() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            lastReadField = opcode == Opcodes.GETFIELD && owner.equals(type.name()) ? name : null;
            if (opcode == Opcodes.PUTFIELD && owner.equals(type.name()) && descriptor.equals("Z")) {
                findings.excluded.add(name);
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            excludeIfNullTest(owner.equals("java/util/Objects") || name.equals("ofNullable"));
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            excludeIfNullTest(opcode == Opcodes.IFNULL || opcode == Opcodes.IFNONNULL);
        }

        private void excludeIfNullTest(boolean againstNull) {
            // Only a non-final field is excluded, because code cannot rebuild a final field after finding it null.
            if (againstNull
                    && lastReadField != null
                    && type.field(lastReadField).filter(FieldModel::isFinal).isEmpty()) {
                findings.excluded.add(lastReadField);
            }
            lastReadField = null;
        }
    }
}
