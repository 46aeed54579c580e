package dev.reknit.weaver.check.replay;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
import dev.reknit.weaver.model.CodeUses;
import dev.reknit.weaver.model.Marks;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Warns of a journaled method that iterates over a {@code Set.of} or {@code Map.of}, whose order is randomized in each
 * JVM. The check follows such a collection from its creation, or from a field that was assigned one directly, to the
 * next call on a set or map, and assumes that the collection is the receiver of that call.
 */
final class SaltedOrder {
    private static final Set<String> TYPES = Set.of("java/util/Set", "java/util/Map", "java/util/Collection");
    private static final Set<String> VIEWS = Set.of("keySet", "values", "entrySet");
    private static final Set<String> ITERATIONS = Set.of("iterator", "stream", "forEach", "toArray");

    private final AnnotationUse annotationUse;
    private final Map<String, Set<String>> saltedFields = new HashMap<>();
    private final Set<String> found = new TreeSet<>();

    private SaltedOrder(AnnotationUse annotationUse) {
        this.annotationUse = annotationUse;
    }

    static void check(AnnotationUse annotationUse, Problems problems) {
        SaltedOrder order = new SaltedOrder(annotationUse);
        NestTraversal.methods(annotationUse)
                .forEach((type, members) -> CodeUses.read(
                        annotationUse.index(),
                        type,
                        member -> members.contains(member) ? order.new Iterations() : null));
        if (!order.found.isEmpty()) {
            problems.warning(
                    WeaveCode.REPLAY_ORDER_UNSTABLE,
                    annotationUse,
                    "iterates over " + String.join(", ", order.found)
                            + ": a Set.of or Map.of has another order in each process, so the call is saved as"
                            + " values, and replicas may differ; use a List.of, LinkedHashSet or TreeMap");
        }
    }

    /** Returns whether a call creates a {@code Set.of} or {@code Map.of} collection with more than one element. */
    private static boolean isSalted(String owner, String name, String descriptor) {
        if (name.equals(Marks.COPY_OF)) {
            return true;
        }
        int arguments = Type.getArgumentTypes(descriptor).length;
        boolean isSet = owner.equals("java/util/Set");
        return (isSet || owner.equals("java/util/Map"))
                && (name.equals("copyOf")
                        || name.equals("ofEntries")
                        || (name.equals("of") && (descriptor.startsWith("([") || arguments > (isSet ? 1 : 2))));
    }

    private Set<String> saltedFields(String type) {
        return saltedFields.computeIfAbsent(type, _ -> {
            Set<String> fields = new HashSet<>();
            Assignments.Listener listener = (field, isStatic, salted) -> {
                if (salted) {
                    fields.add(field);
                }
            };
            CodeUses.read(annotationUse.index(), type, member -> new Assignments(SaltedOrder::isSalted, listener));
            return fields;
        });
    }

    /** Finds collections with a randomized order that are iterated, or copied into a list. */
    private final class Iterations extends MethodVisitor {
        /** The name of the collection that may be the receiver of the next call, or null. */
        private @Nullable String followed;

        Iterations() {
            super(OpenedClassReader.ASM_API);
        }

        @Override
        public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
            if (descriptor.startsWith("Ljava/util/")) {
                boolean isRead = opcode == Opcodes.GETFIELD || opcode == Opcodes.GETSTATIC;
                followed = isRead && saltedFields(owner).contains(name) ? name : null;
            }
        }

        @Override
        public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
            if (isSalted(owner, name, descriptor)) {
                followed = owner.substring(owner.lastIndexOf('/') + 1) + "." + name + "(…)";
            } else if (followed != null && dependsOnOrder(owner, name, descriptor)) {
                found.add(followed);
                followed = null;
            } else if (TYPES.contains(owner) ? !VIEWS.contains(name) : descriptor.contains("Ljava/util/")) {
                followed = null;
            }
        }

        private boolean dependsOnOrder(String owner, String name, String descriptor) {
            return TYPES.contains(owner)
                    ? ITERATIONS.contains(name)
                    : owner.startsWith("java/util/")
                            && owner.endsWith("List")
                            && (name.equals("addAll") || name.equals("copyOf") || name.equals("<init>"))
                            && descriptor.contains("Ljava/util/Collection;");
        }
    }
}
