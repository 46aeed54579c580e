package dev.reknit.weaver.track;

import dev.reknit.weaver.model.ClassModel;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Gives method references the {@linkplain TouchBarriers barriers} that a direct call would have, by a static method in
 * between. Serializable references stay as they are, since their serial form names the method.
 */
final class ReferenceBridges {
    private static final int STACK = 3;

    private final ClassModel type;
    private final TouchRules rules;

    /** By target and descriptor. */
    private final Map<String, Bridge> bridges = new LinkedHashMap<>();

    private record Bridge(String name, String descriptor, Handle target, int line) {}

    ReferenceBridges(ClassModel type, TouchRules rules) {
        this.type = type;
        this.rules = rules;
    }

    /** Redirects the references of one method. */
    MethodVisitor around(MethodVisitor next) {
        return new MethodVisitor(OpenedClassReader.ASM_API, next) {
            private int line;

            @Override
            public void visitLineNumber(int number, Label start) {
                line = number;
                super.visitLineNumber(number, start);
            }

            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
                Object[] replaced = arguments;
                if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                        && bootstrap.getName().equals("metafactory")
                        && arguments[1] instanceof Handle target
                        && barriers(target) != null) {
                    replaced = arguments.clone();
                    replaced[1] = bridge(target, Type.getArgumentTypes(descriptor), line);
                }
                super.visitInvokeDynamicInsn(name, descriptor, bootstrap, replaced);
            }
        };
    }

    private TouchRules.Barrier @Nullable [] barriers(Handle target) {
        int opcode = opcode(target);
        return opcode == Opcodes.INVOKESPECIAL
                ? null
                : rules.of(opcode, target.getOwner(), target.getName(), target.getDesc());
    }

    private static int opcode(Handle target) {
        return switch (target.getTag()) {
            case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
            case Opcodes.H_INVOKEVIRTUAL -> Opcodes.INVOKEVIRTUAL;
            case Opcodes.H_INVOKEINTERFACE -> Opcodes.INVOKEINTERFACE;
            default -> Opcodes.INVOKESPECIAL;
        };
    }

    private Handle bridge(Handle target, Type[] captured, int line) {
        List<Type> parameters = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        if (target.getTag() != Opcodes.H_INVOKESTATIC) {
            // A captured argument of a static method must have exactly the type of its parameter.
            parameters.add(0, captured.length > 0 ? captured[0] : Type.getObjectType(target.getOwner()));
        }
        String descriptor =
                Type.getMethodDescriptor(Type.getReturnType(target.getDesc()), parameters.toArray(new Type[0]));
        String key = target + descriptor;
        Bridge bridge = bridges.get(key);
        if (bridge == null) {
            bridge = new Bridge(Names.REFERENCE + bridges.size(), descriptor, target, line);
            bridges.put(key, bridge);
        }
        return new Handle(Opcodes.H_INVOKESTATIC, type.name(), bridge.name(), descriptor, type.isInterface());
    }

    /** Writes the methods, after all code was visited. */
    void write(ClassVisitor into) {
        for (Bridge each : bridges.values()) {
            int access = Opcodes.ACC_PRIVATE | Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC;
            write(each, into.visitMethod(access, each.name(), each.descriptor(), null, null));
        }
    }

    private void write(Bridge bridge, MethodVisitor code) {
        code.visitCode();
        Label start = new Label();
        code.visitLabel(start);
        code.visitLineNumber(bridge.line(), start);
        int slots = 0;
        for (Type each : Type.getArgumentTypes(bridge.descriptor())) {
            code.visitVarInsn(each.getOpcode(Opcodes.ILOAD), slots);
            slots += each.getSize();
        }
        Handle target = bridge.target();
        TouchRules.Barrier[] barriers = Objects.requireNonNull(barriers(target));
        int locals = new TouchBarriers(code, -1)
                .before(opcode(target), target.getOwner(), target.getName(), target.getDesc(), barriers, slots);
        code.visitMethodInsn(
                opcode(target), target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
        code.visitInsn(Type.getReturnType(bridge.descriptor()).getOpcode(Opcodes.IRETURN));
        code.visitMaxs(slots + STACK, locals);
        code.visitEnd();
    }
}
