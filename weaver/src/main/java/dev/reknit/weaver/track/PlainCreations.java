package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.State;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import net.bytebuddy.jar.asm.ClassReader;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the collections that are created for fields outside the state, as in {@code @Ephemeral List<String> log = new
 * ArrayList<>()}. Such a collection stays a plain JDK collection, so a rollback does not undo its changes. One for a
 * transient field is tracked, and marked as unsaved. The same scan finds the calls of {@code newKeySet} that
 * {@link KeySets} must rewrite.
 *
 * <p>{@link #in} scans a class, and identifies each {@code new} by its sequence number in the method. When the method
 * is rewritten, the visitor from {@link #around} counts in the same way.
 */
final class PlainCreations extends ClassVisitor {
    private final ClassModel type;
    private final TrackedNest nest;
    private final OpenFields fields;

    /** The numbers of the creations for transient fields, by method name and descriptor. */
    private final Map<String, BitSet> transientCreations = new HashMap<>();
    /** The numbers of the creations that stay plain, by method name and descriptor. */
    private final Map<String, BitSet> plainCreations = new HashMap<>();

    /**
     * The calls of {@code newKeySet} whose result is stored in a state field or returned from a lambda, keyed by
     * method.
     */
    private final Map<String, BitSet> keySets = new HashMap<>();

    private PlainCreations(OpenFields fields) {
        super(OpenedClassReader.ASM_API);
        this.type = fields.type();
        this.nest = fields.nest();
        this.fields = fields;
    }

    /** Scans the code of a class. */
    static PlainCreations in(ClassReader classFile, OpenFields fields) {
        PlainCreations visitor = new PlainCreations(fields);
        classFile.accept(visitor, ClassReader.SKIP_DEBUG | ClassReader.SKIP_FRAMES);
        return visitor;
    }

    /**
     * Returns a method visitor that lets creations for fields outside the state bypass the visitor that replaces all
     * other creations.
     *
     * @param replacing the visitor that replaces creations
     * @param next the visitor that follows {@code replacing}
     */
    MethodVisitor around(MethodVisitor replacing, MethodVisitor next, String method, String descriptor) {
        BitSet plain = plainCreations.get(method + descriptor);
        BitSet tracked = keySets.get(method + descriptor);
        BitSet marked = transientCreations.get(method + descriptor);
        MethodVisitor code = plain == null && marked == null
                ? replacing
                : new Bypass(
                        replacing, next, plain == null ? new BitSet() : plain, marked == null ? new BitSet() : marked);
        return tracked == null ? code : new KeySets(code, tracked);
    }

    /** Returns whether a field of this class or of a tracked nestmate is known not to be saved. */
    boolean isNoState(String owner, String field) {
        if (owner.equals(type.name())) {
            return type.field(field).filter(each -> !State.has(each)).isPresent();
        }
        TrackedClass nestmate = nest.find(owner);
        return nestmate != null && !has(nestmate.logged(), field) && !has(nestmate.copied(), field);
    }

    private static boolean has(Iterable<FieldModel> fields, String name) {
        for (FieldModel each : fields) {
            if (each.name().equals(name)) {
                return true;
            }
        }
        return false;
    }

    @Override
    public MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        return new Finder(name + descriptor);
    }

    /** Numbers the creations of a method in the order of their {@code new} instructions. */
    private static class Numbered extends MethodVisitor {
        private final Deque<Integer> unconstructed = new ArrayDeque<>();
        private int number;

        Numbered(@Nullable MethodVisitor next) {
            super(OpenedClassReader.ASM_API, next);
        }

        /** Numbers the creation that a {@code new} instruction begins, and returns that number. */
        int beginCreation() {
            unconstructed.push(number);
            return number++;
        }

        /**
         * Returns the number of the creation that a constructor call completes; negative for the method's own object.
         */
        int completeCreation() {
            return unconstructed.isEmpty() ? -1 : unconstructed.pop();
        }
    }

    /**
     * Looks at the instruction that directly follows a call. A constructor's result stays plain if it is assigned to a
     * field outside the state. The result of {@code newKeySet} is tracked if it is assigned to a state field, or is
     * returned by a lambda, as for {@code computeIfAbsent}; the declared type must be able to hold the tracked set.
     */
    private final class Finder extends Numbered {
        /** The name and descriptor of the method. */
        private final String methodKey;
        /** The number of the creation that the previous instruction has completed; negative if there is none. */
        private int justConstructed = -1;
        /** The number of the latest {@code newKeySet} call in the method. */
        private int keySet = -1;

        private boolean isAfterKeySet;

        Finder(String methodKey) {
            super(null);
            this.methodKey = methodKey;
        }

        @Override
        public void visitTypeInsn(int opcode, String name) {
            forgetLastCall();
            if (opcode == Opcodes.NEW) {
                beginCreation();
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            justConstructed = name.equals("<init>") ? completeCreation() : -1;
            isAfterKeySet = KeySets.isSite(owner, name);
            keySet += isAfterKeySet ? 1 : 0;
        }

        private void forgetLastCall() {
            justConstructed = -1;
            isAfterKeySet = false;
        }

        private boolean isLambdaThatReturnsSet() {
            return methodKey.startsWith("lambda$") && KeySets.fits(methodKey); // Tests the return type.
        }

        private void trackKeySet() {
            keySets.computeIfAbsent(methodKey, unknown -> new BitSet()).set(keySet);
        }

        /**
         * Forgets a preceding {@code newKeySet} call, because another code path may join at this label with a stack map
         * frame that names the JDK's set class.
         */
        @Override
        public void visitLabel(Label label) {
            isAfterKeySet = false;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (justConstructed >= 0 && opcode == Opcodes.PUTFIELD && isNoState(owner, name)) {
                (fields.isNotStored(owner, name) ? transientCreations : plainCreations)
                        .computeIfAbsent(methodKey, unknown -> new BitSet())
                        .set(justConstructed);
            }
            if (isAfterKeySet && opcode == Opcodes.PUTFIELD && KeySets.fits(descriptor) && !isNoState(owner, name)) {
                trackKeySet();
            }
            forgetLastCall();
        }

        @Override
        public void visitInsn(int opcode) {
            if (isAfterKeySet && opcode == Opcodes.ARETURN && isLambdaThatReturnsSet()) {
                trackKeySet();
            }
            forgetLastCall();
        }

        @Override
        public void visitIntInsn(int opcode, int operand) {
            forgetLastCall();
        }

        @Override
        public void visitVarInsn(int opcode, int variable) {
            forgetLastCall();
        }

        @Override
        public void visitLdcInsn(Object value) {
            forgetLastCall();
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            forgetLastCall();
        }

        @Override
        public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
            forgetLastCall();
        }
    }

    /** Lets the creations that the finder has found bypass the visitor that would replace them. */
    private static final class Bypass extends Numbered {
        /** The visitor that follows the replacing one, which is {@code mv}. */
        private final MethodVisitor afterReplacing;

        private final BitSet plain;
        private final BitSet marked;

        Bypass(MethodVisitor replacing, MethodVisitor afterReplacing, BitSet plain, BitSet marked) {
            super(replacing);
            this.afterReplacing = afterReplacing;
            this.plain = plain;
            this.marked = marked;
        }

        @Override
        public void visitTypeInsn(int opcode, String name) {
            int creation = opcode == Opcodes.NEW ? beginCreation() : -1;
            boolean bypasses = creation >= 0 && plain.get(creation);
            (bypasses ? afterReplacing : mv).visitTypeInsn(opcode, name);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            int creation = name.equals("<init>") ? completeCreation() : -1;
            boolean bypasses = creation >= 0 && plain.get(creation);
            (bypasses ? afterReplacing : mv).visitMethodInsn(opcode, owner, name, descriptor, isInterface);
            if (creation >= 0 && marked.get(creation) && Creations.REPLACED.contains(owner)) {
                Creations.mark(afterReplacing, Names.TRANSIENT_LOG); // The constructor call has freed a slot.
            }
        }
    }
}
