package dev.reknit.weaver.track;

import dev.reknit.weaver.check.workflow.ConstantPatches;
import dev.reknit.weaver.check.workflow.RecordedMethods;
import dev.reknit.weaver.model.ClassFileException;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.Marks;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.ClassWriter;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * A pass over one of the {@link WorkflowClasses}. It makes four independent changes:
 *
 * <ul>
 *   <li>The receiver of each call of a step goes through the runtime, which replaces a mock.
 *   <li>The function of a map is noted if it is a reference to a step, which a replay need not call.
 *   <li>The constructor of a record keeps the order of the sets and maps that it copies. The order of the JDK's copies
 *       differs between runs of the JVM, so a replayed workflow would iterate differently.
 *   <li>The {@link ConstantPatches} of workflows are added as a constant.
 * </ul>
 */
public final class WorkflowRewriter extends ClassVisitor {
    static final String RECORD = "java/lang/Record";

    private static final Set<String> ITEM_FUNCTIONS =
            Set.of("dev/reknit/workflow/Workflows$ItemFunction", "dev/reknit/workflow/Workflows$ItemAction");

    private final ClassModel type;
    private final ClassIndex index;
    private final Set<String> knownSteps;

    /** The number of local variables of each method, by name and descriptor. */
    private final Map<String, Integer> localCounts = new HashMap<>();

    /** The cached results of {@link #isStep}. */
    private final Map<String, Boolean> isStepByMethod = new HashMap<>();

    /** The descriptors of the {@code copyOf} methods that a constructor calls. */
    private final Set<String> copies = new TreeSet<>();

    private boolean changed;

    private WorkflowRewriter(ClassVisitor next, ClassModel type, ClassIndex index, Set<String> knownSteps) {
        super(OpenedClassReader.ASM_API, next);
        this.knownSteps = knownSteps;
        this.type = type;
        this.index = index;
    }

    /**
     * Returns the rewritten class file; null if it needs no change.
     *
     * @param type the class before it was woven
     * @param knownSteps the name and descriptor of each known step. A call of an abstract method with the same
     *     signature may reach that step
     * @throws ClassFileException if it cannot be read, or becomes too large
     */
    public static byte @Nullable [] rewrite(
            byte[] classFile, ClassModel type, ClassIndex index, Set<String> knownSteps) {
        try {
            ClassReader reader = OpenedClassReader.of(classFile);
            ClassWriter writer = new ClassWriter(reader, 0);
            WorkflowRewriter rewriter = new WorkflowRewriter(writer, type, index, knownSteps);
            reader.accept(rewriter.new LocalCounter(), ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
            reader.accept(rewriter, 0);
            return rewriter.changed ? writer.toByteArray() : null;
        } catch (RuntimeException | Error failure) {
            throw ClassFileException.of(failure);
        }
    }

    /** Returns a visitor to put before {@code next}. It collects a whole class, and passes it on rewritten. */
    public static ClassVisitor before(ClassVisitor next, ClassModel type, ClassIndex index, Set<String> knownSteps) {
        ClassWriter collected = new ClassWriter(0);
        return new ClassVisitor(OpenedClassReader.ASM_API, collected) {
            @Override
            public void visitEnd() {
                byte[] classFile = collected.toByteArray();
                OpenedClassReader.of(Objects.requireNonNullElse(rewrite(classFile, type, index, knownSteps), classFile))
                        .accept(next, 0);
            }
        };
    }

    static boolean isCopy(String owner, String method) {
        return method.equals("copyOf") && (owner.equals("java/util/Set") || owner.equals("java/util/Map"));
    }

    private boolean isStep(String owner, String method, String descriptor) {
        return isStepByMethod.computeIfAbsent(
                owner + "." + method + descriptor,
                _ -> RecordedMethods.mayReachStep(owner, method, descriptor, index, knownSteps));
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        MethodVisitor next = super.visitMethod(access, name, descriptor, signature, exceptions);
        if ((access & Opcodes.ACC_BRIDGE) != 0) {
            return next; // A bridge only forwards a call to the same receiver.
        }
        boolean isRecordConstructor = name.equals("<init>") && RECORD.equals(type.superName());
        return new CallRewriter(next, localCounts.getOrDefault(name + descriptor, 0), isRecordConstructor);
    }

    @Override
    public void visitEnd() {
        if (!copies.isEmpty()) {
            OrderedCopy.write(cv, type.name(), copies);
        }
        String patches = ConstantPatches.of(type, index);
        if (!patches.isEmpty()) {
            int access = (type.isInterface() ? Opcodes.ACC_PUBLIC : Opcodes.ACC_PRIVATE)
                    | Opcodes.ACC_STATIC
                    | Opcodes.ACC_FINAL
                    | Opcodes.ACC_SYNTHETIC;
            visitField(access, Marks.PATCHES, "Ljava/lang/String;", null, patches)
                    .visitEnd();
            changed = true;
        }
        super.visitEnd();
    }

    /** Finds the number of local variables of each method in advance, because ASM reports it only after the code. */
    private final class LocalCounter extends ClassVisitor {
        LocalCounter() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public MethodVisitor visitMethod(
                int access, String name, String descriptor, @Nullable String signature, String @Nullable [] thrown) {
            return new MethodVisitor(OpenedClassReader.ASM_API) {
                @Override
                public void visitMaxs(int maxStack, int maxLocals) {
                    localCounts.put(name + descriptor, maxLocals);
                }
            };
        }
    }

    private final class CallRewriter extends MethodVisitor {
        private final int firstFreeLocal;
        /** Whether this is a record's constructor, whose {@code copyOf} calls go to an {@link OrderedCopy}. */
        private final boolean ordersCopies;

        private int usedLocals;
        private int extraStack;

        CallRewriter(@Nullable MethodVisitor next, int firstFreeLocal, boolean ordersCopies) {
            super(OpenedClassReader.ASM_API, next);
            this.firstFreeLocal = firstFreeLocal;
            this.ordersCopies = ordersCopies;
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (ordersCopies && isCopy(owner, name)) {
                super.visitMethodInsn(opcode, type.name(), Marks.COPY_OF, descriptor, false);
                copies.add(descriptor);
                changed = true;
                return;
            }
            if ((opcode == Opcodes.INVOKEVIRTUAL || opcode == Opcodes.INVOKEINTERFACE)
                    && isStep(owner, name, descriptor)) {
                replaceReceiver(owner, Type.getArgumentTypes(descriptor));
            }
            super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        }

        /** Covers a method reference that is bound to its receiver. */
        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            Type[] captured = Type.getArgumentTypes(descriptor);
            if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                    && captured.length == 1
                    && arguments[1] instanceof Handle target
                    && (target.getTag() == Opcodes.H_INVOKEVIRTUAL || target.getTag() == Opcodes.H_INVOKEINTERFACE)
                    && isStep(target.getOwner(), target.getName(), target.getDesc())) {
                replaceReceiver(captured[0].getInternalName(), new Type[0]);
            }
            super.visitInvokeDynamicInsn(name, descriptor, bootstrap, arguments);
            if (ITEM_FUNCTIONS.contains(Type.getReturnType(descriptor).getInternalName())
                    && arguments.length > 1
                    && arguments[1] instanceof Handle target
                    && isDeclaredStep(target)) {
                super.visitInsn(Opcodes.DUP);
                super.visitMethodInsn(
                        Opcodes.INVOKESTATIC,
                        Marks.WORKFLOW_HOOKS,
                        "noteStepReference",
                        "(Ljava/lang/Object;)V",
                        false);
                extraStack = 1;
                changed = true;
            }
        }

        private boolean isDeclaredStep(Handle target) {
            ClassModel owner = index.find(target.getOwner()).orElse(null);
            return owner != null
                    && owner.method(target.getName(), target.getDesc())
                            .map(each -> new RecordedMethods(owner, index).step(each))
                            .isPresent();
        }

        /**
         * Emits code that passes the receiver of a step through the runtime. Meanwhile, the arguments are in new local
         * variables. No frame knows those, because the inserted code has no branch.
         */
        private void replaceReceiver(String owner, Type[] arguments) {
            int local = firstFreeLocal;
            for (int i = arguments.length - 1; i >= 0; i--) {
                super.visitVarInsn(arguments[i].getOpcode(Opcodes.ISTORE), local);
                local += arguments[i].getSize();
            }
            usedLocals = Math.max(usedLocals, local);
            // Fails for null while the JVM can still name the field or variable that holds it.
            super.visitInsn(Opcodes.DUP);
            super.visitMethodInsn(Opcodes.INVOKEVIRTUAL, "java/lang/Object", "getClass", "()Ljava/lang/Class;", false);
            super.visitInsn(Opcodes.POP);
            extraStack = 1;
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC,
                    Marks.WORKFLOW_HOOKS,
                    "receiverOfStep",
                    "(Ljava/lang/Object;)Ljava/lang/Object;",
                    false);
            super.visitTypeInsn(Opcodes.CHECKCAST, owner);
            for (Type each : arguments) {
                local -= each.getSize();
                super.visitVarInsn(each.getOpcode(Opcodes.ILOAD), local);
            }
            changed = true;
        }

        @Override
        public void visitMaxs(int maxStack, int maxLocals) {
            super.visitMaxs(maxStack + extraStack, Math.max(maxLocals, usedLocals));
        }
    }
}
