package dev.reknit.weaver.track;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Set;
import net.bytebuddy.jar.asm.Handle;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/**
 * Replaces the creation of a JDK collection with the creation of its tracked counterpart, called its twin. Classes that
 * extend a collection keep their superclass.
 */
final class Creations extends MethodVisitor {
    private static final String COLLECTIONS = "dev/reknit/runtime/state/collections/";

    static final Set<String> REPLACED = Set.of(
            "java/util/HashMap",
            "java/util/LinkedHashMap",
            "java/util/TreeMap",
            "java/util/EnumMap",
            "java/util/HashSet",
            "java/util/LinkedHashSet",
            "java/util/TreeSet",
            "java/util/ArrayList",
            "java/util/LinkedList",
            "java/util/ArrayDeque",
            "java/util/PriorityQueue",
            "java/util/BitSet",
            "java/util/concurrent/ConcurrentHashMap",
            "java/util/concurrent/ConcurrentLinkedQueue",
            "java/util/concurrent/CopyOnWriteArrayList",
            "java/util/concurrent/CopyOnWriteArraySet");

    /** The factory methods that take the expected number of elements. */
    private static final Set<String> FACTORIES = Set.of(
            "java/util/HashMap.newHashMap",
            "java/util/LinkedHashMap.newLinkedHashMap",
            "java/util/HashSet.newHashSet",
            "java/util/LinkedHashSet.newLinkedHashSet");

    private static final String NEW_COLLECTIONS = COLLECTIONS + "NewCollections";

    private final Construction construction;

    /**
     * For each object that is allocated but not yet constructed, whether a reference to it stays on the stack after its
     * constructor call.
     */
    private final Deque<Boolean> staysOnStack = new ArrayDeque<>();

    /** Whether the last instruction was a {@code new}. */
    private boolean isAfterNew;

    /** The class whose method {@code created} marks each collection; null if they are not marked. */
    private @Nullable String marker;

    Creations(MethodVisitor next, boolean isConstructor) {
        super(OpenedClassReader.ASM_API, next);
        this.construction = new Construction(isConstructor);
    }

    /** Has a class of the runtime mark the collections. Those of method references cannot be marked, and stay plain. */
    Creations markedBy(@Nullable String type) {
        marker = type;
        return this;
    }

    /** The tracked twin of a class; the class itself if it has none. */
    static String twin(String name) {
        if (!REPLACED.contains(name)) {
            return name;
        }
        String simpleName = "Tracked" + name.substring(name.lastIndexOf('/') + 1);
        return COLLECTIONS + simpleName;
    }

    @Override
    public void visitTypeInsn(int opcode, String name) {
        boolean creates = opcode == Opcodes.NEW;
        if (creates) {
            construction.recordNew();
            staysOnStack.push(false);
        }
        super.visitTypeInsn(opcode, creates ? twin(name) : name);
        isAfterNew = creates;
    }

    @Override
    public void visitInsn(int opcode) {
        if (isAfterNew && opcode == Opcodes.DUP) {
            staysOnStack.pop();
            staysOnStack.push(true);
        }
        isAfterNew = false;
        super.visitInsn(opcode);
    }

    @Override
    public void visitVarInsn(int opcode, int local) {
        isAfterNew = false;
        super.visitVarInsn(opcode, local);
    }

    @Override
    public void visitLdcInsn(Object value) {
        isAfterNew = false;
        super.visitLdcInsn(value);
    }

    @Override
    public void visitIntInsn(int opcode, int operand) {
        isAfterNew = false;
        super.visitIntInsn(opcode, operand);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        isAfterNew = false;
        super.visitFieldInsn(opcode, owner, name, descriptor);
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        isAfterNew = false;
        if (opcode == Opcodes.INVOKESTATIC && FACTORIES.contains(owner + "." + name)) {
            super.visitMethodInsn(opcode, NEW_COLLECTIONS, name, descriptor, false);
            mark(mv, marker);
            return;
        }
        // A constructor call for a created object, as opposed to super(...) or this(...).
        boolean ofCreated = name.equals("<init>") && !construction.recordConstructorCall();
        super.visitMethodInsn(opcode, ofCreated ? twin(owner) : owner, name, descriptor, isInterface);
        boolean isOnStack = ofCreated && !staysOnStack.isEmpty() && staysOnStack.pop();
        if (owner.equals(NEW_COLLECTIONS) || (REPLACED.contains(owner) && (isOnStack || name.equals("clone")))) {
            mark(mv, marker);
        }
    }

    /** Passes the collection on top of the stack to a marker. */
    static void mark(MethodVisitor code, @Nullable String marker) {
        if (marker != null) {
            code.visitInsn(Opcodes.DUP);
            code.visitMethodInsn(Opcodes.INVOKESTATIC, marker, "created", "(Ljava/lang/Object;)V", false);
        }
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        super.visitMaxs(marker == null ? maxStack : maxStack + 1, maxLocals);
    }

    @Override
    public void visitInvokeDynamicInsn(String name, String descriptor, Handle bootstrap, Object... arguments) {
        isAfterNew = false;
        Object[] replaced = arguments.clone();
        for (int i = 0; i < replaced.length && marker == null; i++) {
            if (replaced[i] instanceof Handle handle) {
                replaced[i] = replaced(handle);
            }
        }
        super.visitInvokeDynamicInsn(name, descriptor, bootstrap, replaced);
    }

    private Handle replaced(Handle handle) {
        String owner = handle.getOwner();
        if (handle.getTag() == Opcodes.H_INVOKESTATIC && FACTORIES.contains(owner + "." + handle.getName())) {
            return new Handle(handle.getTag(), NEW_COLLECTIONS, handle.getName(), handle.getDesc(), false);
        }
        if (handle.getTag() != Opcodes.H_NEWINVOKESPECIAL) {
            return handle;
        }
        return new Handle(handle.getTag(), twin(owner), handle.getName(), handle.getDesc(), handle.isInterface());
    }
}
