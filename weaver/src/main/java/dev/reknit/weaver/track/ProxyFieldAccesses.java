package dev.reknit.weaver.track;

import dev.reknit.weaver.check.Problem;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.ClassModelReader;
import dev.reknit.weaver.select.ClassPlan;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds code that may access a field on the proxy of a {@code @Redundant} object. The proxy has no state; only the
 * replicas do. The fields are private, so such code can only be in the same nest. In the class and in its inner
 * classes, only {@code this} is known to be a replica rather than the proxy.
 */
public final class ProxyFieldAccesses extends ClassVisitor {
    private final ClassModel redundant;
    private final Set<Problem> problems = new LinkedHashSet<>();
    private ClassModel visited;

    private ProxyFieldAccesses(ClassModel redundant) {
        super(OpenedClassReader.ASM_API);
        this.redundant = redundant;
        this.visited = redundant;
    }

    /**
     * Returns the plan unchanged if no code may access a field of the proxy; otherwise returns a plan without replicas
     * and with errors.
     */
    public static ClassPlan checked(ClassPlan plan, byte[] classFile, ClassIndex index) {
        ClassModel type = plan.type();
        if (plan.replicas() == null || type.isWoven()) {
            return plan;
        }
        String host = type.nest().host() == null ? type.name() : type.nest().host();
        Set<String> nest = new TreeSet<>(List.of(host, type.name()));
        index.find(host).ifPresent(each -> nest.addAll(each.nest().members()));
        ProxyFieldAccesses fields = new ProxyFieldAccesses(type);
        for (String each : nest) {
            byte[] code = each.equals(type.name()) ? classFile : index.read(each);
            if (code != null) {
                fields.read(code);
            }
        }
        return fields.problems.isEmpty() ? plan : plan.withoutReplicas(List.copyOf(fields.problems));
    }

    private void read(byte[] classFile) {
        visited = ClassModelReader.whole(classFile);
        boolean isInner = visited.name().startsWith(redundant.name() + "$")
                && visited.fields().stream().anyMatch(each -> each.name().startsWith("this$"));
        if (!isInner) {
            try {
                OpenedClassReader.of(classFile).accept(this, ClassReader.SKIP_DEBUG);
            } catch (RuntimeException | Error unreadable) { // ASM can throw anything on bad input
                throw ClassFileException.of(unreadable);
            }
        }
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String method, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        boolean hasThis = visited.name().equals(redundant.name()) && (access & Opcodes.ACC_STATIC) == 0;
        return new Operands(new MethodVisitor(api) {}, visited.version(), hasThis) {
            @Override
            public void visitFieldInsn(int opcode, String owner, String field, String type) {
                if (owner.equals(redundant.name()) && (opcode == Opcodes.GETFIELD || opcode == Opcodes.PUTFIELD)) {
                    Operands.Kind object = operand(
                            opcode == Opcodes.GETFIELD ? 0 : Type.getType(type).getSize());
                    if (!hasThis || (object != Operands.Kind.SELF && object != Operands.Kind.UNKNOWN)) {
                        refuse(field, method);
                    }
                }
                super.visitFieldInsn(opcode, owner, field, type);
            }
        };
    }

    private void refuse(String field, String method) {
        problems.add(new Problem(
                Problem.Severity.ERROR,
                redundant.binaryName(),
                field,
                "Redundant",
                null,
                null,
                "is used from outside of its object, in " + visited.simpleName() + "." + method
                        + ", but new returns a proxy without state; call a method instead, which may be private"));
    }
}
