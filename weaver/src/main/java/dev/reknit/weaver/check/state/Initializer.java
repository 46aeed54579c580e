package dev.reknit.weaver.check.state;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.ArrayList;
import java.util.List;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;

/**
 * The assignment of a field from an expression without branches. The weaver copies such code into generated members, so
 * that recovery can run it for an object whose constructor does not run.
 *
 * @param code ends with the {@code putfield}, and expects the object on the stack
 */
public record Initializer(List<Instruction> code) {
    /** An instruction; its operand is a number, a constant, a type name or a member. */
    record Instruction(int opcode, Object operand) {}

    /** Returns an upper bound for the stack slots that the code needs. */
    public int stack() {
        return 2 * code.size();
    }

    /** Returns the names of the instance fields that the expression reads. */
    List<String> fieldsRead() {
        return code.stream()
                .filter(each -> each.opcode() == Opcodes.GETFIELD)
                .map(each -> ((Member) each.operand()).name())
                .toList();
    }

    /**
     * Returns whether the expression derives a clock from another. Such a clock is saved by the name of its field. Here
     * and below, the last instruction but one yields the value.
     */
    boolean derivesClock() {
        return code.size() > 1
                && code.get(code.size() - 2).operand() instanceof Member call
                && (call.owner().equals("java/time/Clock") || call.owner().equals("java/time/InstantSource"))
                && (call.name().equals("offset") || call.name().startsWith("tick"));
    }

    /**
     * Returns whether the expression, or application code that it calls, reads a clock, a random source, a setting or
     * an atomic counter.
     */
    public boolean mayVary(ClassModel type, ClassIndex index, CodeUses uses) {
        List<Use> all = new ArrayList<>();
        for (Instruction each : code) {
            if (each.operand() instanceof Member used && each.opcode() != Opcodes.PUTFIELD) {
                all.add(new Use(each.opcode() < Opcodes.PUTFIELD, used.owner(), used.name(), used.descriptor()));
            }
        }
        return InputDerivedFields.withReached(all, type, index, uses).stream()
                .anyMatch(each -> InputDerivedFields.isSetting(each, index) || InputDerivedFields.isGenerator(each));
    }

    /** Returns whether the value comes from a factory of the JDK that belongs to the type of the field. */
    boolean endsInJdkFactory() {
        return code.get(code.size() - 2).operand() instanceof Member call
                && call.owner().startsWith("java/")
                && call.descriptor().endsWith(")L" + call.owner() + ";");
    }

    /** Returns whether the expression is {@code new Object()}. */
    boolean createsPlainObject() {
        // The four instructions are new, dup, invokespecial and putfield.
        return code.size() == 4 && code.get(0).equals(new Instruction(Opcodes.NEW, "java/lang/Object"));
    }

    /** Writes the assignment into a constructor. */
    public void write(MethodVisitor into) {
        into.visitVarInsn(Opcodes.ALOAD, 0);
        for (Instruction each : code) {
            write(each.opcode(), each.operand(), into);
        }
    }

    /** Emits only the initializer's expression, without the assignment. The expression must not use {@code this}. */
    public void writeValue(MethodVisitor into) {
        for (Instruction each : code.subList(0, code.size() - 1)) {
            write(each.opcode(), each.operand(), into);
        }
    }

    private static void write(int opcode, Object operand, MethodVisitor into) {
        switch (opcode) {
            case Opcodes.ALOAD -> into.visitVarInsn(opcode, 0);
            case Opcodes.LDC -> into.visitLdcInsn(operand);
            case Opcodes.BIPUSH, Opcodes.SIPUSH, Opcodes.NEWARRAY -> into.visitIntInsn(opcode, (Integer) operand);
            case Opcodes.NEW, Opcodes.ANEWARRAY, Opcodes.CHECKCAST -> into.visitTypeInsn(opcode, (String) operand);
            case Opcodes.INVOKEDYNAMIC -> {
                CallSite site = (CallSite) operand;
                into.visitInvokeDynamicInsn(
                        site.name(),
                        site.descriptor(),
                        site.bootstrap(),
                        site.arguments().toArray());
            }
            default -> {
                if (!(operand instanceof Member member)) {
                    into.visitInsn(opcode);
                } else if (opcode <= Opcodes.PUTFIELD) { // The opcodes of field accesses precede those of calls.
                    into.visitFieldInsn(opcode, member.owner(), member.name(), member.descriptor());
                } else {
                    into.visitMethodInsn(
                            opcode, member.owner(), member.name(), member.descriptor(), member.ofInterface());
                }
            }
        }
    }

    record Member(String owner, String name, String descriptor, boolean ofInterface) {}

    record CallSite(String name, String descriptor, Handle bootstrap, List<Object> arguments) {}
}
