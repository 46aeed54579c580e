package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import net.bytebuddy.jar.asm.signature.SignatureReader;
import net.bytebuddy.jar.asm.signature.SignatureVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * An ephemeral field whose type mentions objects that log their changes, so that a rollback must spare them.
 *
 * @param nestedClasses the mentioned classes that are tracked only because they belong to the nest
 */
record EphemeralField(boolean isFinal, List<String> nestedClasses) {
    /** Returns null if the type mentions no such class, no array, and no collection as a type argument. */
    static @Nullable EphemeralField of(FieldModel field, String owner, OpenFields fields) {
        String signature = Objects.requireNonNullElse(field.signature(), field.descriptor());
        List<String> mentioned = classesIn(signature);
        List<String> nested = mentioned.stream()
                .distinct()
                .filter(each -> fields.nest().find(each) != null && !isState(each, owner, fields.index()))
                .toList();
        boolean hasInnerCollection = mentioned.stream().skip(1).anyMatch(each -> isCollection(each, fields.index()));
        return signature.contains("[") || hasInnerCollection || !nested.isEmpty()
                ? new EphemeralField(field.isFinal(), nested)
                : null;
    }

    private static List<String> classesIn(String signature) {
        List<String> names = new ArrayList<>();
        new SignatureReader(signature).acceptType(new SignatureVisitor(OpenedClassReader.ASM_API) {
            @Override
            public void visitClassType(String name) {
                names.add(name);
            }
        });
        return names;
    }

    private static boolean isCollection(String name, ClassIndex index) {
        return index.isSubtype(name, "java/util/Collection").orElse(false)
                || index.isSubtype(name, "java/util/Map").orElse(false);
    }

    /** Returns whether a class has state annotations, or the field's owner declares it as state. */
    private static boolean isState(String name, String owner, ClassIndex index) {
        ClassModel holder = index.find(owner).orElse(null);
        return holder == null
                || StateTypes.of(holder, Roots.withArguments(holder.methods()), index)
                        .declared()
                        .contains(name)
                || index.find(name).stream()
                        .flatMap(each -> index.withSuperclasses(each).stream())
                        .flatMap(each -> each.methods().stream())
                        .anyMatch(StateWrites::isAnnotated);
    }
}
