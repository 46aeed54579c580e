package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/** Lists the constructors and factories whose results a class assigns directly to its fields. Only the report uses them. */
final class AssignedResults extends MethodVisitor {
    private final String type;
    private final Map<String, List<Use>> byField = new HashMap<>();
    private @Nullable Use last;

    private AssignedResults(String type) {
        super(OpenedClassReader.ASM_API);
        this.type = type;
    }

    static Map<String, List<Use>> of(ClassModel type, ClassIndex index) {
        AssignedResults results = new AssignedResults(type.name());
        CodeUses.read(index, type.name(), method -> results);
        return results.byField;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        boolean isOfStream = owner.equals("java/util/stream/Stream");
        // A collector stands for what it collects, and a synchronized view for its collection. Barriers do not count.
        boolean passesOn = (isOfStream && name.equals("collect"))
                || (owner.equals("java/util/Collections") && name.startsWith("synchronized"))
                || name.startsWith("reknit$")
                || (owner.startsWith("dev/reknit/runtime/state/") && !owner.contains("/collections/"));
        if (!passesOn) {
            last = opcode == Opcodes.INVOKESTATIC || name.equals("<init>") || isOfStream
                    ? new Use(false, owner, name, descriptor)
                    : null;
        }
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        last = opcode == Opcodes.ALOAD ? null : last;
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        if (opcode == Opcodes.PUTFIELD && last != null && owner.equals(type)) {
            byField.computeIfAbsent(name, any -> new ArrayList<>()).add(last);
        }
        last = null;
    }
}
