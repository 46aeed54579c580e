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

    /**
     * The JDK classes that have two tracked counterparts. The second is for Java 21 and later, where these classes have
     * methods that use types missing from older versions.
     */
    private static final Set<String> SEQUENCED = Set.of("java/util/LinkedHashMap", "java/util/LinkedHashSet");

    private static final int JAVA_WITH_SEQUENCED = 21;
    private static final int VERSION_OF_JAVA_0 = 44;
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

    /** The factory methods of Java 19 that take the expected number of elements. */
    private static final Set<String> FACTORIES = Set.of(
            "java/util/HashMap.newHashMap",
            "java/util/LinkedHashMap.newLinkedHashMap",
            "java/util/HashSet.newHashSet",
            "java/util/LinkedHashSet.newLinkedHashSet");

    private static final String NEW_COLLECTIONS = COLLECTIONS + "NewCollections";

    /** The lowest Java version that the class will run on. */
    private final int java;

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

    /**
     * Creates the visitor.
     *
     * @param version the class file version
     * @param java the lowest Java version that the class will run on, if that is known to be higher
     */
    Creations(MethodVisitor next, int version, int java, boolean isConstructor) {
        super(OpenedClassReader.ASM_API, next);
        this.java = Math.max(java, (version & 0xffff) - VERSION_OF_JAVA_0);
        this.construction = new Construction(isConstructor);
    }

    /** Has a class of the runtime mark the collections. Those of method references cannot be marked, and stay plain. */
    Creations markedBy(@Nullable String type) {
        marker = type;
        return this;
    }

    /**
     * The tracked twin of a class; the class itself if it has none.
     *
     * @param java the lowest version of Java that it will run on
     */
    static String twin(String name, int java) {
        if (!REPLACED.contains(name)) {
            return name;
        }
        boolean sequenced = java >= JAVA_WITH_SEQUENCED && SEQUENCED.contains(name);
        return COLLECTIONS + (sequenced ? "Sequenced" : "Tracked") + name.substring(name.lastIndexOf('/') + 1);
    }

    private String twin(String name) {
        return twin(name, java);
    }

    /** Returns whether a twin must be replaced at run time if the code runs on a newer Java version. */
    private boolean dependsOnRuntimeVersion(String name) {
        return java < JAVA_WITH_SEQUENCED && SEQUENCED.contains(name);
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
        if (isOnStack && dependsOnRuntimeVersion(owner)) {
            // Let the runtime exchange the new collection for the twin that fits its Java version.
            String type = "L" + twin(owner) + ";";
            super.visitMethodInsn(Opcodes.INVOKESTATIC, NEW_COLLECTIONS, "fitting", "(" + type + ")" + type, false);
        }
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
        if (dependsOnRuntimeVersion(owner) && handle.getDesc().equals("()V")) {
            String factory = owner.equals("java/util/LinkedHashMap") ? "linkedHashMap" : "linkedHashSet";
            return new Handle(Opcodes.H_INVOKESTATIC, NEW_COLLECTIONS, factory, "()L" + owner + ";", false);
        }
        return new Handle(handle.getTag(), twin(owner), handle.getName(), handle.getDesc(), handle.isInterface());
    }
}
