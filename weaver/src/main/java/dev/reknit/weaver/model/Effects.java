package dev.reknit.weaver.model;

import dev.reknit.weaver.model.MethodModel.Call;
import dev.reknit.weaver.model.MethodModel.Effect;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Collects the instructions of a method that may mutate an object. Reads of fields and arrays are excluded, and so are
 * calls on immutable JDK classes with immutable arguments. Any other call may mutate something, or run code that does
 * (an element's {@code equals}, for instance).
 */
final class Effects extends MethodVisitor {
    private static final Set<String> VALUES = Set.of(
            "java/lang/String",
            "java/lang/Boolean",
            "java/lang/Character",
            "java/lang/Byte",
            "java/lang/Short",
            "java/lang/Integer",
            "java/lang/Long",
            "java/lang/Float",
            "java/lang/Double",
            "java/lang/Class",
            "java/math/BigDecimal",
            "java/math/BigInteger",
            "java/math/MathContext",
            "java/math/RoundingMode",
            "java/util/UUID");
    private static final Set<String> FUNCTIONS = Set.of("java/lang/Math", "java/lang/StrictMath");
    private static final String TIME = "java/time/";
    private static final String CONCATENATION = "java/lang/invoke/StringConcatFactory";

    private final List<Effect> into;
    private final String owner;

    /** The methods of the class that are in {@link #into}, by name and descriptor. */
    private final Set<String> ownCalls = new HashSet<>();

    private boolean hasOther;
    private int pendingNews;

    Effects(List<Effect> into, String owner, @Nullable MethodVisitor next) {
        super(OpenedClassReader.ASM_API, next);
        this.into = into;
        this.owner = owner;
    }

    /**
     * Counts {@code new} instructions. A constructor call without a pending {@code new} is {@code this(…)} or
     * {@code super(…)}.
     */
    @Override
    public void visitTypeInsn(int opcode, String type) {
        pendingNews += opcode == Opcodes.NEW ? 1 : 0;
        super.visitTypeInsn(opcode, type);
    }

    /**
     * Adds a placeholder that stands for all effects other than calls within the class, unless it has already been
     * added.
     */
    private void addOther() {
        if (!hasOther) {
            hasOther = true;
            into.add(new Effect(null));
        }
    }

    @Override
    public void visitFieldInsn(int opcode, String of, String name, String descriptor) {
        if (opcode == Opcodes.PUTFIELD || opcode == Opcodes.PUTSTATIC) {
            addOther();
        }
        super.visitFieldInsn(opcode, of, name, descriptor);
    }

    @Override
    public void visitInsn(int opcode) {
        if (opcode >= Opcodes.IASTORE && opcode <= Opcodes.SASTORE) {
            addOther();
        }
        super.visitInsn(opcode);
    }

    @Override
    public void visitMethodInsn(int opcode, String of, String name, String descriptor, boolean isInterface) {
        boolean constructsNewObject = name.equals("<init>") && pendingNews > 0;
        pendingNews -= constructsNewObject ? 1 : 0;
        if (of.equals(owner) && !constructsNewObject) {
            if (ownCalls.add(name + descriptor)) {
                into.add(new Effect(new Call(of, name, descriptor, null)));
            }
        } else if (!hasOther && !isHarmless(of, name, descriptor)) {
            addOther();
        }
        super.visitMethodInsn(opcode, of, name, descriptor, isInterface);
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        if (!bootstrap.getOwner().equals(CONCATENATION) || !takesValues(descriptor)) {
            addOther();
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
    }

    private static boolean isHarmless(String of, String name, String descriptor) {
        boolean ofValues = isValue(of) || FUNCTIONS.contains(of) || (isJdkThrowable(of) && name.equals("<init>"));
        boolean ofObject = of.equals("java/lang/Object") && (name.equals("<init>") || name.equals("getClass"));
        boolean check =
                of.equals("java/util/Objects") && name.equals("requireNonNull") && !descriptor.contains("Supplier");
        return ofObject || check || (ofValues && (takesValues(descriptor) || name.equals("equals")));
    }

    private static boolean isJdkThrowable(String name) {
        return name.startsWith("java/") && (name.endsWith("Exception") || name.endsWith("Error"));
    }

    private static boolean takesValues(String descriptor) {
        for (Type each : Type.getArgumentTypes(descriptor)) {
            if (each.getSort() == Type.ARRAY || (each.getSort() == Type.OBJECT && !isValue(each.getInternalName()))) {
                return false;
            }
        }
        return true;
    }

    private static boolean isValue(String name) {
        return VALUES.contains(name)
                || (name.startsWith(TIME) && name.indexOf('/', TIME.length()) < 0 && !name.endsWith("Clock"));
    }
}
