package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.PartParameters;
import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.Marks;
import dev.reknit.weaver.model.MethodModel;
import java.lang.invoke.LambdaMetafactory;
import java.util.ArrayList;
import java.util.Arrays;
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
 * Gives method references the {@linkplain TouchBarriers barriers} that a direct call would have, by routing them
 * through a generated static bridge method. Serializable references are left unchanged, since their serial form names
 * the target method.
 *
 * <p>The bridge also reports the entities that a reference receives, as the body of a lambda does.
 *
 * <p>A direct call gets a bridge too if it returns a <i>view</i> of a collection, such as {@code keySet()}, that the
 * code may keep. That bridge tells the runtime which collection the view writes to.
 *
 * <p>The bridge of a reference declares {@code Object} in place of a class that is missing, such as one of an optional
 * dependency. Otherwise, reflection on the woven class, and possibly its verification, would load the missing class.
 */
final class ReferenceBridges {
    private static final int STACK = 6;
    private static final Type OBJECT = Type.getObjectType(Names.OBJECT);
    private static final String RECEIVED = "(Ljava/lang/Object;Ljava/lang/Class;)V";

    private final ClassModel type;
    private final TouchRules rules;
    private final ClassIndex index;

    /** Null if the class has no checkpointed method. */
    private final @Nullable PartParameters parts;

    /** The generated bridges, keyed by target and descriptor. */
    private final Map<String, Bridge> bridges = new LinkedHashMap<>();

    private record Bridge(
            String name, String descriptor, Handle target, int captured, int line, boolean registersView) {}

    ReferenceBridges(ClassModel type, TouchRules rules, ClassIndex index, @Nullable PartParameters parts) {
        this.parts = parts;
        this.type = type;
        this.rules = rules;
        this.index = index;
    }

    /** Redirects the references of one method. */
    MethodVisitor around(MethodVisitor next, String method, String methodDescriptor) {
        boolean keepsViews = mayKeepViews(type.method(method, methodDescriptor).orElseThrow());
        return new MethodVisitor(OpenedClassReader.ASM_API, next) {
            private int line;

            @Override
            public void visitLineNumber(int number, Label start) {
                line = number;
                super.visitLineNumber(number, start);
            }

            @Override
            public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
                boolean isVirtual = opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE;
                if (keepsViews && isVirtual && rules.returnsView(owner, name)) {
                    int tag = isInterface ? Opcodes.H_INVOKEINTERFACE : Opcodes.H_INVOKEVIRTUAL;
                    Handle bridge = bridge(
                            new Handle(tag, owner, name, descriptor, isInterface),
                            new Type[0],
                            line,
                            /* registersView= */ true);
                    super.visitMethodInsn(Opcodes.INVOKESTATIC, type.name(), bridge.getName(), bridge.getDesc(), false);
                } else {
                    super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
                }
            }

            @Override
            public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
                if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                        && !isSerializable(arguments)
                        && arguments[1] instanceof Handle target
                        && (barriers(target) != null || use(target) != null || receivesEntity(target, descriptor))) {
                    Type[] captured = Type.getArgumentTypes(descriptor);
                    Object[] replaced = arguments.clone();
                    replaced[1] = bridge(target, captured, line, /* registersView= */ false);
                    String factory = Type.getMethodDescriptor(Type.getReturnType(descriptor), declared(captured));
                    super.visitInvokeDynamicInsn(name, factory, bootstrap, replaced);
                } else {
                    super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
                }
            }
        };
    }

    /** Returns whether a reference, which a factory of the given descriptor creates, has an entity as a parameter. */
    private boolean receivesEntity(Handle target, String factory) {
        // The body of a lambda reports its own parameters. Reknit's own methods are not in the model.
        boolean isLambda = target.getOwner().equals(type.name())
                && (target.getName().startsWith(Marks.PREFIX)
                        || type.method(target.getName(), target.getDesc())
                                .filter(each -> each.has(Opcodes.ACC_SYNTHETIC))
                                .isPresent());
        return parts != null
                && !isLambda
                && target.getTag() != Opcodes.H_INVOKESPECIAL
                && Arrays.stream(operands(target))
                        .skip(Type.getArgumentCount(factory))
                        .anyMatch(this::isEntity);
    }

    private boolean isEntity(Type parameter) {
        return parts != null && parameter.getSort() == Type.OBJECT && parts.isEntity(parameter);
    }

    /** Tests the flags that {@code LambdaMetafactory.altMetafactory} takes as its fourth bootstrap argument. */
    private static boolean isSerializable(Object[] arguments) {
        return arguments.length > 3
                && arguments[3] instanceof Integer flags
                && (flags & LambdaMetafactory.FLAG_SERIALIZABLE) != 0;
    }

    /**
     * Returns whether a method may keep views of the state: it assigns an instance field of a reference type that is
     * not saved, or is an {@code @AfterRecovery} method.
     */
    private boolean mayKeepViews(MethodModel method) {
        for (MethodModel.FieldWrite each : method.writes()) {
            FieldModel field = type.field(each.field()).orElse(null);
            if (field != null && !field.isStatic() && !State.has(field) && !isPrimitive(field)) {
                return true;
            }
        }
        return !type.isInterface()
                && method.annotation("Ldev/reknit/AfterRecovery;").isPresent();
    }

    private static boolean isPrimitive(FieldModel field) {
        return field.descriptor().length() <= 1;
    }

    /** Returns the barriers that a call of the target needs; null if it needs none, or a bridge cannot call it. */
    private TouchRules.Barrier @Nullable [] barriers(Handle target) {
        int opcode = opcode(target);
        return opcode == Opcodes.INVOKESPECIAL && !constructs(target)
                ? null
                : rules.of(opcode, target.getOwner(), target.getName(), target.getDesc());
    }

    private @Nullable UseRule use(Handle target) {
        int opcode = opcode(target);
        return opcode == Opcodes.INVOKESPECIAL && !constructs(target)
                ? null
                : rules.useOf(opcode, target.getOwner(), target.getName(), target.getDesc());
    }

    private static boolean constructs(Handle target) {
        return target.getTag() == Opcodes.H_NEWINVOKESPECIAL;
    }

    private static int opcode(Handle target) {
        return switch (target.getTag()) {
            case Opcodes.H_INVOKESTATIC -> Opcodes.INVOKESTATIC;
            case Opcodes.H_INVOKEVIRTUAL -> Opcodes.INVOKEVIRTUAL;
            case Opcodes.H_INVOKEINTERFACE -> Opcodes.INVOKEINTERFACE;
            default -> Opcodes.INVOKESPECIAL;
        };
    }

    /** Returns the handle of the bridge for a target, and schedules the bridge for {@link #write} if it is new. */
    private Handle bridge(Handle target, Type[] captured, int line, boolean registersView) {
        Type[] parameters = operands(target);
        if (hasReceiver(target) && captured.length > 0) {
            // An argument captured for a static method must have exactly the type of its parameter.
            parameters[0] = captured[0];
        }
        Type result = constructs(target) ? Type.getObjectType(target.getOwner()) : Type.getReturnType(target.getDesc());
        String descriptor = registersView
                ? Type.getMethodDescriptor(result, parameters)
                : Type.getMethodDescriptor(declared(result), declared(parameters));
        String key = target + descriptor + captured.length + registersView;
        Bridge bridge = bridges.get(key);
        if (bridge == null) {
            bridge = new Bridge(
                    Names.REFERENCE + bridges.size(), descriptor, target, captured.length, line, registersView);
            bridges.put(key, bridge);
        }
        return new Handle(Opcodes.H_INVOKESTATIC, type.name(), bridge.name(), descriptor, type.isInterface());
    }

    private static boolean hasReceiver(Handle target) {
        return target.getTag() != Opcodes.H_INVOKESTATIC && !constructs(target);
    }

    /** Returns the types of the target's receiver, if it has one, and of its parameters. */
    private static Type[] operands(Handle target) {
        List<Type> operands = new ArrayList<>(List.of(Type.getArgumentTypes(target.getDesc())));
        if (hasReceiver(target)) {
            operands.add(0, Type.getObjectType(target.getOwner()));
        }
        return operands.toArray(new Type[0]);
    }

    private Type[] declared(Type[] types) {
        return Arrays.stream(types).map(this::declared).toArray(Type[]::new);
    }

    /** Returns the type itself, or {@code Object} if it cannot be loaded. */
    private Type declared(Type given) {
        Type element = given.getSort() == Type.ARRAY ? given.getElementType() : given;
        if (element.getSort() != Type.OBJECT) {
            return given;
        }
        String name = element.getInternalName();
        return name.startsWith("java/") || name.equals(type.name()) || !index.isIncomplete(name) ? given : OBJECT;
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
        Handle target = bridge.target();
        if (constructs(target)) {
            code.visitTypeInsn(Opcodes.NEW, target.getOwner());
            code.visitInsn(Opcodes.DUP);
        }
        int slots = 0;
        Type[] parameters = Type.getArgumentTypes(bridge.descriptor());
        Type[] operands = operands(target);
        for (int i = 0; i < parameters.length; i++) {
            code.visitVarInsn(parameters[i].getOpcode(Opcodes.ILOAD), slots);
            if (parameters[i].equals(OBJECT) && !operands[i].equals(OBJECT)) {
                code.visitTypeInsn(Opcodes.CHECKCAST, operands[i].getInternalName());
            }
            if (i >= bridge.captured() && !bridge.registersView() && isEntity(operands[i])) {
                code.visitInsn(Opcodes.DUP);
                code.visitLdcInsn(
                        Type.getObjectType(Objects.requireNonNull(parts).holder()));
                code.visitMethodInsn(Opcodes.INVOKESTATIC, Names.ROOTS, "received", RECEIVED, false);
            }
            slots += parameters[i].getSize();
        }
        TouchRules.Barrier[] barriers = barriers(target);
        int locals = barriers == null
                ? slots
                : new TouchBarriers(code, Barriers.Body.NO_LOG)
                        .before(opcode(target), target.getOwner(), target.getName(), target.getDesc(), barriers, slots);
        UseRule use = use(target);
        UseBarriers uses = new UseBarriers(code, Barriers.Body.NO_LOG, slots);
        if (use != null) {
            uses.before(use, opcode(target), target.getOwner(), target.getName(), target.getDesc());
        }
        code.visitMethodInsn(
                opcode(target), target.getOwner(), target.getName(), target.getDesc(), target.isInterface());
        if (use != null) {
            uses.after(use);
        }
        if (bridge.registersView()) {
            code.visitInsn(Opcodes.DUP);
            code.visitVarInsn(Opcodes.ALOAD, 0);
            code.visitMethodInsn(
                    Opcodes.INVOKESTATIC, Names.TOUCH_LOG, "viewed", "(Ljava/lang/Object;Ljava/lang/Object;)V", false);
        }
        code.visitInsn(Type.getReturnType(bridge.descriptor()).getOpcode(Opcodes.IRETURN));
        code.visitMaxs(slots + STACK, Math.max(locals, uses.localsNeeded()));
        code.visitEnd();
    }
}
