package dev.reknit.weaver.model;

import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.MethodModel.Effect;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Finds the methods of a named library that certainly write nothing. Such a method cannot be overridden, has no
 * {@link Effects}, and calls only methods of the same kind. Not thread-safe.
 *
 * <p>Only methods of the libraries that are woven together count, since any other may be replaced by a version that
 * writes while the caller stays as it was woven.
 */
public final class ReadingMethods {
    /** The final methods that each enum inherits. */
    private static final Set<String> OF_ENUM = Set.of(
            "ordinal()I",
            "name()Ljava/lang/String;",
            "hashCode()I",
            "equals(Ljava/lang/Object;)Z",
            "compareTo(Ljava/lang/Enum;)I");

    private final ClassIndex index;
    private final Map<Use, Boolean> known = new HashMap<>();

    /** Creates the search, given an index that {@linkplain ClassIndex#weavesLibrary weaves a library}. */
    public ReadingMethods(ClassIndex index) {
        this.index = index;
    }

    /** Returns whether a call only reads. */
    public boolean includes(Use call) {
        Boolean answer = known.get(call);
        if (answer == null) {
            answer = search(call);
            known.put(call, answer);
        }
        return answer;
    }

    private boolean search(Use call) {
        List<Use> called = new ArrayList<>(List.of(call));
        Set<Use> examined = new HashSet<>();
        for (int i = 0; i < called.size(); i++) {
            Use each = called.get(i);
            boolean isKnown = Boolean.TRUE.equals(known.get(each)) || !examined.add(each);
            if (!isKnown && !(isEnum(each.owner()) && OF_ENUM.contains(each.member())) && !reads(each, called)) {
                return false;
            }
        }
        return true;
    }

    /** Returns whether the class with an internal name is an enum. */
    public boolean isEnum(String name) {
        ClassModel type = index.find(name).orElse(null);
        return type != null && "java/lang/Enum".equals(type.superName());
    }

    /** Returns whether the instructions of a method only read, and adds the methods outside the JDK that it calls. */
    private boolean reads(Use call, List<Use> called) {
        if (!runsAsCompiled(call)) {
            return false;
        }
        List<Effect> effects = new ArrayList<>();
        Body body = new Body(new Effects(effects, /* owner= */ "", /* next= */ null), called);
        CodeUses.read(index, call.owner(), member -> member.equals(call.member()) ? body : null);
        return body.isRead && effects.isEmpty();
    }

    /** Returns whether a call runs the body in the class file, without an override or a policy such as a fallback. */
    private boolean runsAsCompiled(Use call) {
        ClassModel type = index.find(call.owner()).orElse(null);
        MethodModel method = type == null
                ? null
                : type.method(call.name(), call.descriptor()).orElse(null);
        if (type == null || method == null) {
            return false;
        }
        for (AnnotationModel each : method.annotations()) {
            if (each.descriptor().startsWith(Marks.PACKAGE)) {
                return false;
            }
        }
        int notOverridable = Opcodes.ACC_STATIC | Opcodes.ACC_PRIVATE | Opcodes.ACC_FINAL;
        return ((method.access() & notOverridable) != 0 || (type.access() & Opcodes.ACC_FINAL) != 0)
                && index.origin(type.name()).equals(Origin.OWN)
                && !index.passesOnAnnotations(type.name());
    }

    /** Passes all instructions to {@link Effects}, except the calls that are examined in turn. */
    private static final class Body extends MethodVisitor {
        private final List<Use> called;

        /** Stays false for a native method, and for a class file that cannot be read. */
        boolean isRead;

        Body(Effects effects, List<Use> called) {
            super(OpenedClassReader.ASM_API, effects);
            this.called = called;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            // A method of Class may run any code, as newInstance does.
            if (owner.startsWith("java/") && !owner.equals("java/lang/Class")) {
                super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            } else if (!(owner.startsWith("[") && name.equals("clone"))) {
                called.add(new Use(/* isField= */ false, owner, name, descriptor));
            }
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            isRead = true;
        }
    }
}
