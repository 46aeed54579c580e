package dev.reknit.weaver.model;

import dev.reknit.runtime.state.fields.FieldRole;
import java.util.List;
import java.util.Optional;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * A field of a class file.
 *
 * @param signature the generic signature; null if there is none
 * @param constant the value of a constant; null for other fields
 * @param declarer null if only an annotation of the field itself can make it ephemeral
 */
public record FieldModel(
        int access,
        String name,
        String descriptor,
        @Nullable String signature,
        @Nullable Object constant,
        List<AnnotationModel> annotations,
        EphemeralTypes.@Nullable Declarer declarer)
        implements FieldRole.Declaration {

    FieldModel declaredBy(EphemeralTypes.Declarer type) {
        return new FieldModel(access, name, descriptor, signature, constant, annotations, type);
    }

    /** Returns a copy with other access flags. */
    public FieldModel withAccess(int flags) {
        return new FieldModel(flags, name, descriptor, signature, constant, annotations, declarer);
    }

    /** Returns the role that the field has in a woven class. */
    public FieldRole role() {
        return FieldRole.of(this, null);
    }

    @Override
    public boolean isGenerated() {
        int hidden = Opcodes.ACC_TRANSIENT | Opcodes.ACC_SYNTHETIC;
        return (access & hidden) == hidden;
    }

    @Override
    public boolean isInjected() {
        return InjectedFields.isMarked(this);
    }

    @Override
    public boolean isEphemeral() {
        return hasEphemeralAnnotation() || isEphemeralByDeclaration();
    }

    public boolean isOfEphemeralClass() {
        return declarer != null && declarer.types().includes(declarer.name());
    }

    public boolean hasEphemeralAnnotation() {
        return annotation(EphemeralTypes.ANNOTATION).isPresent();
    }

    /** Returns whether the field is ephemeral without an annotation of its own. */
    public boolean isEphemeralByDeclaration() {
        return declarer != null && !hasEphemeralAnnotation() && declarer.excludes(this);
    }

    @Override
    public boolean isPool() {
        return annotation(Marks.REDUNDANT).isPresent();
    }

    @Override
    public boolean isStatic() {
        return (access & Opcodes.ACC_STATIC) != 0;
    }

    /** Whether it is a transient instance field that weaving has not added. */
    @Override
    public boolean isTransient() {
        return !isStatic() && (access & (Opcodes.ACC_TRANSIENT | Opcodes.ACC_SYNTHETIC)) == Opcodes.ACC_TRANSIENT;
    }

    /** Whether it is final. */
    public boolean isFinal() {
        return (access & Opcodes.ACC_FINAL) != 0;
    }

    /** An annotation of the field by its descriptor. */
    public Optional<AnnotationModel> annotation(String descriptor) {
        return AnnotationModel.find(annotations, descriptor);
    }
}
