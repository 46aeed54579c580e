package dev.reknit.weaver.model;

import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;

/**
 * The stack slots that each instruction without operands pops and pushes, except for {@code pop}, {@code dup} and
 * {@code swap}, and the slots of a call. The Java Virtual Machine Specification, section 6.5.
 */
public final class StackEffects {
    private static final byte[] POPPED = new byte[Opcodes.MONITOREXIT + 1];
    private static final byte[] PUSHED = new byte[Opcodes.MONITOREXIT + 1];

    static {
        range(Opcodes.ACONST_NULL, Opcodes.ICONST_5, 0, 1);
        range(Opcodes.LCONST_0, Opcodes.LCONST_1, 0, 2);
        range(Opcodes.FCONST_0, Opcodes.FCONST_2, 0, 1);
        range(Opcodes.DCONST_0, Opcodes.DCONST_1, 0, 2);
        range(Opcodes.IALOAD, Opcodes.SALOAD, 2, 1);
        range(Opcodes.LALOAD, Opcodes.LALOAD, 2, 2);
        range(Opcodes.DALOAD, Opcodes.DALOAD, 2, 2);
        range(Opcodes.IASTORE, Opcodes.SASTORE, 3, 0);
        range(Opcodes.LASTORE, Opcodes.LASTORE, 4, 0);
        range(Opcodes.DASTORE, Opcodes.DASTORE, 4, 0);
        arithmetic();
        conversions();
        range(Opcodes.ARRAYLENGTH, Opcodes.ARRAYLENGTH, 1, 1);
        range(Opcodes.MONITORENTER, Opcodes.MONITOREXIT, 1, 0);
    }

    private StackEffects() {}

    private static void arithmetic() {
        // Each operation has an int, a long, a float and a double variant, in this order.
        for (int each = Opcodes.IADD; each <= Opcodes.DNEG; each++) {
            int size = 1 + (each & 1);
            boolean negates = each >= Opcodes.INEG;
            range(each, each, negates ? size : 2 * size, size);
        }
        // Each shift and bitwise operation has an int and a long variant; a shift's distance is always an int.
        for (int each = Opcodes.ISHL; each <= Opcodes.LXOR; each++) {
            int size = 1 + (each & 1);
            boolean shifts = each <= Opcodes.LUSHR;
            range(each, each, shifts ? size + 1 : 2 * size, size);
        }
    }

    private static void conversions() {
        range(Opcodes.I2L, Opcodes.I2S, 1, 1);
        for (int each : new int[] {Opcodes.I2L, Opcodes.I2D, Opcodes.F2L, Opcodes.F2D}) {
            range(each, each, 1, 2);
        }
        for (int each : new int[] {Opcodes.L2I, Opcodes.L2F, Opcodes.D2I, Opcodes.D2F}) {
            range(each, each, 2, 1);
        }
        range(Opcodes.L2D, Opcodes.L2D, 2, 2);
        range(Opcodes.D2L, Opcodes.D2L, 2, 2);
        range(Opcodes.LCMP, Opcodes.LCMP, 4, 1);
        range(Opcodes.FCMPL, Opcodes.FCMPG, 2, 1);
        range(Opcodes.DCMPL, Opcodes.DCMPG, 4, 1);
    }

    private static void range(int first, int last, int popped, int pushed) {
        for (int each = first; each <= last; each++) {
            POPPED[each] = (byte) popped;
            PUSHED[each] = (byte) pushed;
        }
    }

    /** Returns the number of stack slots that an instruction pops. */
    public static int taken(int opcode) {
        return POPPED[opcode];
    }

    /** Returns the number of stack slots that an instruction pushes. */
    public static int left(int opcode) {
        return PUSHED[opcode];
    }

    /** Returns the number of stack slots that the arguments of a call take, without its receiver. */
    public static int argumentSlots(String descriptor) {
        // ASM packs the argument slots, plus 1 for a receiver, above two bits for the result.
        return (Type.getArgumentsAndReturnSizes(descriptor) >> 2) - 1;
    }

    /** Returns the number of stack slots that the result of a call takes. */
    public static int resultSlots(String descriptor) {
        return Type.getArgumentsAndReturnSizes(descriptor) & 3;
    }
}
