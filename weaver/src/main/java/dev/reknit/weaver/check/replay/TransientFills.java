package dev.reknit.weaver.check.replay;

import dev.reknit.weaver.check.Subject;
import dev.reknit.weaver.check.state.JournaledCheck;
import dev.reknit.weaver.check.state.TransientFields;
import dev.reknit.weaver.model.CallGraph;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Finds the transient fields of a durable object that only replay would restore: journaled methods add to their
 * collections, and nothing rebuilds them. A field that one method both tests and fills is a cache, which rebuilds
 * itself.
 */
final class TransientFills {
    private static final Set<String> ADDING = Set.of(
            "add",
            "addAll",
            "addFirst",
            "addLast",
            "offer",
            "offerFirst",
            "offerLast",
            "push",
            "put",
            "putAll",
            "putIfAbsent",
            "merge",
            "compute");

    /** The durable class and its superclasses. */
    private final Set<String> owners = new HashSet<>();

    private final Set<String> transientFields = new HashSet<>();

    /** The transient fields to whose collections a journaled method adds, directly or through its callees. */
    private final Set<String> filled = new TreeSet<>();

    /** The transient fields that one method both tests and writes. */
    private final Set<String> caches = new HashSet<>();

    private TransientFills() {}

    /**
     * Returns the names of the transient fields that only replay would restore. Methods annotated with
     * {@code @Journaled} count as journaled even if they are not in the given list.
     */
    static Set<String> of(Subject durable, List<MethodModel> journaled) {
        TransientFills fills = new TransientFills();
        List<Use> roots = new ArrayList<>();
        for (ClassModel type : durable.index().withSuperclasses(durable.type())) {
            fills.owners.add(type.name());
            for (FieldModel each : type.fields()) {
                if (each.isTransient()) {
                    fills.transientFields.add(each.name());
                }
            }
            for (MethodModel each : type.methods()) {
                if (each.annotation(TransientFields.AFTER_RECOVERY).isPresent()) {
                    return Set.of();
                }
                if (each.annotation(JournaledCheck.ANNOTATION).isPresent() || journaled.contains(each)) {
                    roots.add(new Use(false, type.name(), each.name(), each.descriptor()));
                }
            }
        }
        return fills.transientFields.isEmpty() ? Set.of() : fills.find(durable, roots);
    }

    private Set<String> find(Subject durable, List<Use> roots) {
        ClassIndex index = durable.index();
        Map<String, Set<String>> reached = new HashMap<>();
        for (Use each : CallGraph.reach(index, new CodeUses(index), durable.type(), roots, List.of())) {
            reached.computeIfAbsent(each.owner(), any -> new HashSet<>()).add(each.member());
        }
        reached.forEach((type, members) -> CodeUses.read(index, type, each -> new Body(members.contains(each))));
        filled.removeAll(caches);
        return filled;
    }

    /**
     * Scans one method. It assumes that the receiver of a call is the most recently loaded field of the receiver's
     * type.
     */
    private final class Body extends MethodVisitor {
        /** Whether a journaled method reaches this method. */
        private final boolean journaled;

        /** The fields that were read and not yet taken as the receiver of a call, latest first. */
        private final Deque<Use> loaded = new ArrayDeque<>();

        /** The fields that this method assigns, or to whose collections it adds. */
        private final Set<String> written = new HashSet<>();
        /** The fields to whose collections this method adds. */
        private final Set<String> added = new HashSet<>();
        /** The fields that this method tests for null, zero or emptiness. */
        private final Set<String> tested = new HashSet<>();

        /** The field whose value, or the result of whose emptiness test, is on top of the stack. */
        private @Nullable String top;

        /** Whether the top of the stack is the value that a field has after recovery anyway. */
        private boolean isDefault;

        Body(boolean journaled) {
            super(OpenedClassReader.ASM_API);
            this.journaled = journaled;
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            boolean own = owners.contains(owner);
            if (own && opcode == Opcodes.PUTFIELD && !isDefault) {
                written.add(name);
            } else if (own && opcode == Opcodes.GETFIELD) {
                loaded.push(new Use(true, owner, name, descriptor));
            }
            setTop(own && opcode == Opcodes.GETFIELD ? name : null);
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            setTop(null);
            if (opcode == Opcodes.INVOKESTATIC || !owner.startsWith("java/util/") || owner.contains("/atomic/")) {
                return;
            }
            Use receiver = takeLatestLoaded("L" + owner + ";");
            if (receiver == null) {
                return;
            }
            if (ADDING.contains(name)) {
                written.add(receiver.name());
                added.add(receiver.name());
            }
            setTop(name.equals("isEmpty") ? receiver.name() : null);
        }

        private @Nullable Use takeLatestLoaded(String descriptor) {
            for (Use each : loaded) {
                if (each.descriptor().equals(descriptor)) {
                    loaded.remove(each);
                    return each;
                }
            }
            return null;
        }

        @Override
        public void visitInsn(int opcode) {
            setTop(null);
            isDefault = opcode == Opcodes.ACONST_NULL || opcode == Opcodes.ICONST_0 || opcode == Opcodes.LCONST_0;
        }

        @Override
        public void visitVarInsn(int opcode, int local) {
            // A cache is often read into a local variable before it is tested.
            setTop(opcode == Opcodes.ASTORE || opcode == Opcodes.ALOAD ? top : null);
        }

        @Override
        public void visitJumpInsn(int opcode, Label label) {
            boolean testsForZeroOrNull = opcode == Opcodes.IFEQ
                    || opcode == Opcodes.IFNE
                    || opcode == Opcodes.IFNULL
                    || opcode == Opcodes.IFNONNULL;
            if (top != null && testsForZeroOrNull) {
                tested.add(top);
            }
            setTop(null);
        }

        private void setTop(@Nullable String field) {
            top = field;
            isDefault = false;
        }

        @Override
        public void visitEnd() {
            written.retainAll(transientFields);
            added.retainAll(transientFields);
            if (journaled) {
                filled.addAll(added);
            }
            tested.retainAll(written);
            caches.addAll(tested);
        }
    }
}
