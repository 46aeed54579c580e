package dev.reknit.weaver.model;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;

/** Collects the clocks and random sources that a method uses and that cannot be recorded for replay from a journal. */
public final class Unrecorded extends MethodVisitor {
    private static final Map<String, String> SOURCES = Map.of(
            "java/util/concurrent/ThreadLocalRandom.current",
            "ThreadLocalRandom.current()",
            "java/util/random/RandomGenerator.getDefault",
            "RandomGenerator.getDefault()",
            "java/util/random/RandomGenerator.of",
            "RandomGenerator.of(name)",
            "java/time/Clock.offset",
            "Clock.offset(clock, duration)",
            "java/time/Clock.tick",
            "Clock.tick(clock, duration)",
            "java/util/GregorianCalendar.<init>",
            "new GregorianCalendar()",
            "java/lang/System.identityHashCode",
            "System.identityHashCode(object)");

    private final List<String> into;

    Unrecorded(List<String> into, MethodVisitor next) {
        super(OpenedClassReader.ASM_API, next);
        this.into = into;
    }

    /** Describes the unrecorded source that a call uses; empty if it uses none. */
    public static Optional<String> source(String owner, String name, String descriptor) {
        boolean isOfDate = owner.endsWith("Calendar") && !descriptor.equals("()V");
        return isOfDate ? Optional.empty() : Optional.ofNullable(SOURCES.get(owner + "." + name));
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        String found =
                owner.startsWith("java/") ? source(owner, name, descriptor).orElse(null) : null;
        if (found != null && !into.contains(found)) {
            into.add(found);
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }
}
