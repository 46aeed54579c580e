package dev.reknit.weaver.track;

import java.util.Map;
import java.util.Set;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Inserts calls of {@link dev.reknit.runtime.state.collections.IterationOrder} before code iterates over a possible
 * hash table: the receiver of a call that returns an iterator, a stream or a view, and the last argument of a call to
 * another class, such as {@code addAll} or {@code String.join}. The order of a hash table may differ after recovery, so
 * the journal must know of a call whose replay could depend on that order.
 */
final class Iterations extends MethodVisitor {
    /** The extra stack slots for a copy of an object and of its argument. */
    private static final int STACK = 2;

    private static final Set<String> TYPES = Set.of(
            "java/lang/Iterable",
            "java/util/Collection",
            "java/util/Set",
            "java/util/HashSet",
            "java/util/Map",
            "java/util/HashMap",
            "java/util/Hashtable",
            "java/util/IdentityHashMap",
            "java/util/WeakHashMap",
            "java/util/concurrent/ConcurrentMap",
            "java/util/concurrent/ConcurrentHashMap",
            "java/util/concurrent/ConcurrentHashMap$KeySetView");

    private static final Set<String> ITERATIONS = Set.of(
            "iterator",
            "spliterator",
            "stream",
            "parallelStream",
            "forEach",
            "toArray",
            "removeIf",
            "replaceAll",
            "keySet",
            "values",
            "entrySet");

    /** The descriptors of the static methods that replace method references. */
    private static final Map<String, String> REFERENCES = Map.of(
            "stream()Ljava/util/stream/Stream;", "(Ljava/util/Collection;)Ljava/util/stream/Stream;",
            "keySet()Ljava/util/Set;", "(Ljava/util/Map;)Ljava/util/Set;",
            "values()Ljava/util/Collection;", "(Ljava/util/Map;)Ljava/util/Collection;",
            "entrySet()Ljava/util/Set;", "(Ljava/util/Map;)Ljava/util/Set;");

    private final String type;

    /**
     * Creates the visitor for a method of a class. Calls within that class are skipped: their targets have their own
     * checks.
     */
    Iterations(MethodVisitor next, String type) {
        super(OpenedClassReader.ASM_API, next);
        this.type = type;
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        if (!owner.equals(type)) {
            Type[] arguments = Type.getArgumentTypes(descriptor);
            boolean isIteration = opcode != Opcodes.INVOKESTATIC && TYPES.contains(owner) && ITERATIONS.contains(name);
            boolean mayBeTableOnTop = arguments.length == 0 ? isIteration : mayBeTable(arguments[arguments.length - 1]);
            if (isIteration && arguments.length == 1) {
                // Copy the receiver from below its argument, as for forEach(action).
                super.visitInsn(Opcodes.DUP2);
                super.visitInsn(Opcodes.POP);
                reportTop();
            } else if (mayBeTableOnTop) {
                super.visitInsn(Opcodes.DUP);
                reportTop();
            }
        }
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
    }

    /**
     * Redirects references such as {@code Set::stream}, which unwoven code invokes. A serializable reference is left
     * unchanged, because it is identified by the name of its method.
     */
    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        Object[] replaced = arguments;
        boolean isUnbound = descriptor.startsWith("()"); // The reference captures no receiver.
        if (bootstrap.getOwner().equals("java/lang/invoke/LambdaMetafactory")
                && bootstrap.getName().equals("metafactory")
                && isUnbound
                && arguments[1] instanceof Handle method
                && TYPES.contains(method.getOwner())) {
            String staticDescriptor = REFERENCES.get(method.getName() + method.getDesc());
            if (staticDescriptor != null) {
                replaced = arguments.clone();
                replaced[1] =
                        new Handle(Opcodes.H_INVOKESTATIC, Names.ORDER, method.getName(), staticDescriptor, false);
            }
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, replaced);
    }

    private static boolean mayBeTable(Type argument) {
        return argument.getSort() == Type.OBJECT && TYPES.contains(argument.getInternalName());
    }

    /** Writes the call that passes the possible hash table on top of the stack to the runtime, and pops it. */
    private void reportTop() {
        super.visitMethodInsn(Opcodes.INVOKESTATIC, Names.ORDER, "meet", "(Ljava/lang/Object;)V", false);
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(maxStack + STACK, maxLocals);
    }
}
