package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.StateTypes;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.signature.SignatureReader;
import net.bytebuddy.jar.asm.signature.SignatureVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * An ephemeral field whose type mentions objects that log their changes, so that a rollback must spare them.
 *
 * @param nestedClasses the classes in the nest of its holder that have a mentioned type, and are not state
 */
record EphemeralField(boolean isFinal, List<String> nestedClasses) {
    /**
     * Returns null if the type mentions no such class, no array, and no collection as a type argument.
     *
     * @param reader the class that reads the field, and must be able to name the nested classes
     */
    static @Nullable EphemeralField of(FieldModel field, ClassModel declarer, ClassModel reader, ClassIndex index) {
        String signature = Objects.requireNonNullElse(field.signature(), field.descriptor());
        List<String> mentioned = classesIn(signature);
        List<String> nested = nestmates(declarer, index)
                .filter(each -> (each.access() & (Opcodes.ACC_ABSTRACT | Opcodes.ACC_ENUM)) == 0)
                .filter(each -> (each.access() & Opcodes.ACC_PUBLIC) != 0
                        || each.packagePrefix().equals(reader.packagePrefix()))
                .filter(each -> mentioned.stream().anyMatch(type -> is(each.name(), type, index)))
                .filter(each -> !isState(each, declarer, index))
                .map(ClassModel::name)
                .toList();
        boolean hasInnerCollection = mentioned.stream()
                .skip(1)
                .anyMatch(each -> is(each, "java/util/Collection", index) || is(each, "java/util/Map", index));
        return signature.contains("[") || hasInnerCollection || !nested.isEmpty()
                ? new EphemeralField(field.isFinal(), nested)
                : null;
    }

    private static Stream<ClassModel> nestmates(ClassModel type, ClassIndex index) {
        String host = type.nest().host();
        return (host == null ? Stream.of(type) : index.find(host).stream())
                .flatMap(each -> each.nest().members().stream())
                .flatMap(each -> index.find(each).stream());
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

    private static boolean is(String type, String supertype, ClassIndex index) {
        return !supertype.equals(Names.OBJECT)
                && (type.equals(supertype) || index.isSubtype(type, supertype).orElse(false));
    }

    /** Returns whether a class has state annotations, or the holder of the field declares it as state. */
    private static boolean isState(ClassModel nested, ClassModel holder, ClassIndex index) {
        return StateTypes.of(holder, Roots.withArguments(holder.methods()), index).declared().stream()
                        .anyMatch(each -> is(nested.name(), each, index))
                || index.withSuperclasses(nested).stream()
                        .flatMap(each -> each.methods().stream())
                        .anyMatch(StateWrites::isAnnotated);
    }
}
