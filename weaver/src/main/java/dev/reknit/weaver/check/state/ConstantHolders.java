package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.NamedConstants;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Finds the classes that hold constants of another class of a durable state, such as {@code Roles.ADMIN}. The runtime
 * reads their fields to recognize those constants, and so initializes them. It gets only the classes whose initializer
 * does nothing but create values.
 */
public final class ConstantHolders {
    /** The classes of the JDK that only create immutable values. */
    private static final Pattern VALUES = Pattern.compile(
            "java/lang/(String|Boolean|Character|Byte|Short|Integer|Long|Float|Double)|java/math/\\w+|java/time/\\w+");

    private static final Pattern COLLECTIONS = Pattern.compile("java/util/(List|Set|Map|Optional)");

    private ConstantHolders() {}

    /** Returns the binary names of the holders among some classes, given the internal names of a state's classes. */
    public static List<String> of(Collection<String> candidates, Collection<String> state, ClassIndex index) {
        Set<String> descriptors = state.stream()
                .filter(name -> index.find(name)
                        .filter(each -> isFinalWithoutEquals(each, index))
                        .isPresent())
                .map(name -> 'L' + name + ';')
                .collect(Collectors.toSet());
        return candidates.stream()
                .filter(_ -> !descriptors.isEmpty())
                .sorted()
                .flatMap(each -> index.find(each).stream())
                .filter(holder -> NamedConstants.of(holder)
                        .map(FieldModel::descriptor)
                        .anyMatch(each -> descriptors.contains(each) && !each.equals('L' + holder.name() + ';')))
                .filter(holder -> onlyCreatesValues(holder, index))
                .map(ClassModel::binaryName)
                .toList();
    }

    /** Returns whether the constants of a class in a holder are sure to keep their identity. */
    static boolean keepsIdentity(ClassModel holder, ClassModel value, ClassIndex index) {
        return isFinalWithoutEquals(value, index)
                && savedFields(value, index).stream().allMatch(each -> isValue(each.descriptor(), index))
                && onlyCreatesValues(holder, index);
    }

    /** Returns whether all the saved fields of a class and its superclasses are final. */
    static boolean isFinal(ClassModel type, ClassIndex index) {
        return savedFields(type, index).stream().allMatch(FieldModel::isFinal);
    }

    private static boolean isFinalWithoutEquals(ClassModel type, ClassIndex index) {
        return (type.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD | Opcodes.ACC_ABSTRACT)) == 0
                && isFinal(type, index)
                && index.withSuperclasses(type).stream()
                        .filter(each -> !each.name().equals("java/lang/Object"))
                        .allMatch(each ->
                                each.method("equals", "(Ljava/lang/Object;)Z").isEmpty());
    }

    private static List<FieldModel> savedFields(ClassModel type, ClassIndex index) {
        return index.withSuperclasses(type).stream()
                .flatMap(each -> each.fields().stream())
                .filter(State::has)
                .toList();
    }

    private static boolean isValue(String descriptor, ClassIndex index) {
        if (!descriptor.startsWith("L")) {
            return !descriptor.startsWith("[");
        }
        String name = descriptor.substring(1, descriptor.length() - 1);
        return VALUES.matcher(name).matches()
                || index.find(name)
                        .filter(each -> (each.access() & Opcodes.ACC_ENUM) != 0)
                        .isPresent();
    }

    private static boolean onlyCreatesValues(ClassModel holder, ClassIndex index) {
        boolean[] isPlain = {true};
        MethodVisitor calls = new MethodVisitor(OpenedClassReader.ASM_API) {
            @Override
            public void visitMethodInsn(int opcode, String owner, String method, String descriptor, boolean itf) {
                isPlain[0] &= VALUES.matcher(owner).matches()
                        || (opcode == Opcodes.INVOKESTATIC
                                && COLLECTIONS.matcher(owner).matches())
                        || method.equals("desiredAssertionStatus")
                        || NamedConstants.of(holder).anyMatch(each -> isValueOf(each, owner, index));
            }
        };
        CodeUses.read(index, holder.name(), method -> method.startsWith("<clinit>") ? calls : null);
        return isPlain[0];
    }

    private static boolean isValueOf(FieldModel constant, String type, ClassIndex index) {
        return constant.descriptor().equals('L' + type + ';')
                && index.find(type)
                        .filter(each -> isFinalWithoutEquals(each, index))
                        .isPresent();
    }
}
