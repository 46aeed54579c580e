package dev.reknit.weaver.track;

import dev.reknit.weaver.track.TouchRules.Barrier;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * The {@linkplain UseBarriers use barriers} of one call. They follow the {@link JdkTouchRules}, except that obtaining a
 * view is no write: the view's own methods have barriers.
 *
 * @param announcement the barrier that opens the call's window
 * @param operands the barrier of the receiver, and then that of each argument
 */
record UseRule(Announcement announcement, List<Operand> operands) {
    private static final List<String> READING = TouchRules.words("""
            iterator listIterator descendingIterator keys elements remainingCapacity mappingCount getPlain getAcquire
            getOpaque getReference getStamp isMarked getProperty floatValue comparator
            """);

    enum Announcement {
        NONE,
        /** The code of the receiver, or of the named class, may lack barriers. */
        CALLING,
        /** The code lacks barriers, whatever the receiver is. */
        OPAQUE,
        /** The method may write to its receiver. */
        WRITING,
        /** The method may write to its arguments. */
        FILLING
    }

    enum Operand {
        NONE,
        PASSED,
        /** The JDK may write through it after the call. */
        LENT,
        /** Supplies the collection that a collector fills. */
        SUPPLIER
    }

    static UseRule ofOther(int opcode, String owner, String name, String descriptor, boolean isForeignDefault) {
        boolean hasReceiver = opcode != Opcodes.INVOKESTATIC && !name.equals("<init>");
        // The names are incomplete, so that they are not relocated with the agent's own copy.
        boolean isCache =
                hasReceiver && (owner.contains("/benmanes/caffeine/cache/") || owner.contains("/google/common/cache/"));
        List<Operand> operands = new ArrayList<>();
        operands.add(isForeignDefault && !isCache ? Operand.PASSED : Operand.NONE);
        for (Type each : Type.getArgumentTypes(descriptor)) {
            operands.add(isMutable(each) ? Operand.PASSED : Operand.NONE);
        }
        return new UseRule(
                isCache ? Announcement.WRITING : isForeignDefault ? Announcement.OPAQUE : Announcement.CALLING,
                operands);
    }

    static @Nullable UseRule ofJdk(int opcode, String owner, String name, String descriptor) {
        Type[] arguments = Type.getArgumentTypes(descriptor);
        Barrier[] touches = new Barrier[arguments.length + 1];
        Arrays.fill(touches, Barrier.NONE);
        JdkTouchRules.choose(opcode, owner, name, arguments, touches);
        boolean hasReceiver = opcode != Opcodes.INVOKESTATIC && !name.equals("<init>");
        boolean writes = hasReceiver && writesReceiver(owner, name, touches[0]);
        boolean writesLater = name.equals("<init>") || descriptor.endsWith("Stream;");
        boolean isUnknown = hasReceiver
                && (name.startsWith("invoke") || owner.equals("java/util/Formatter"))
                && !owner.contains("/concurrent/");
        List<Operand> operands = new ArrayList<>();
        operands.add((writes && writesLater) || isUnknown ? Operand.LENT : Operand.NONE);
        for (int i = 0; i < arguments.length; i++) {
            operands.add(isMutable(arguments[i]) ? of(touches[i + 1], writesLater) : Operand.NONE);
        }
        Announcement announcement;
        if (writes) {
            announcement = Announcement.WRITING;
        } else if (hasReceiver
                && (touches[0] == Barrier.CALLING
                        || owner.startsWith("java/beans/")
                        || (owner.equals("java/util/concurrent/FutureTask") && name.equals("run")))) {
            announcement = Announcement.CALLING;
        } else {
            announcement = operands.contains(Operand.PASSED) ? Announcement.FILLING : Announcement.NONE;
        }
        return announcement == Announcement.NONE
                        && !operands.contains(Operand.LENT)
                        && !operands.contains(Operand.SUPPLIER)
                ? null
                : new UseRule(announcement, operands);
    }

    private static boolean writesReceiver(String owner, String name, Barrier touch) {
        if (owner.startsWith("java/util/") && owner.endsWith("Iterator")) {
            return name.equals("remove") || name.equals("set") || name.equals("add");
        }
        if (owner.equals("java/lang/Iterable") && name.equals("iterator")) {
            return true; // A library's iterator may consume its source.
        }
        return (owner.startsWith("java/nio/") && JdkTouchRules.isMutable(owner))
                || (touch == Barrier.WRITING && !READING.contains(name) && !JdkTouchRules.returnsView(owner, name));
    }

    private static Operand of(Barrier touch, boolean writesLater) {
        return switch (touch) {
            case WRITING -> writesLater ? Operand.LENT : Operand.PASSED;
            case PASSING, RUNNING, ESCAPING -> Operand.PASSED;
            case CALLBACK, CALLING -> Operand.LENT;
            case SUPPLYING -> Operand.SUPPLIER;
            default -> Operand.NONE;
        };
    }

    private static boolean isMutable(Type type) {
        return type.getSort() >= Type.ARRAY && !Escapes.isValue(type);
    }
}
