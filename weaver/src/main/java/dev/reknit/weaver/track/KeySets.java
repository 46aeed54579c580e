package dev.reknit.weaver.track;

import java.util.BitSet;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Replaces the results of some calls of {@code ConcurrentHashMap.newKeySet} with tracked sets. The JDK's class is
 * final, so that is possible only where {@link PlainCreations} has seen the result used as a {@code Set} or
 * {@code Collection}.
 */
final class KeySets extends MethodVisitor {

    private static final String NEW_COLLECTIONS = "dev/reknit/runtime/state/collections/NewCollections";

    private final BitSet replaced;
    private int site;

    /** Creates the visitor; the calls of a method are numbered in the order of its code. */
    KeySets(MethodVisitor next, BitSet replaced) {
        super(OpenedClassReader.ASM_API, next);
        this.replaced = replaced;
    }

    static boolean isSite(String owner, String name) {
        return name.equals("newKeySet") && owner.equals("java/util/concurrent/ConcurrentHashMap");
    }

    /**
     * Returns whether a field's type, or a method's return type, is {@code Set} or {@code Collection}, and can
     * therefore hold the tracked set.
     */
    static boolean fits(String descriptor) {
        String type = descriptor.substring(descriptor.indexOf(')') + 1);
        return type.equals("Ljava/util/Set;") || type.equals("Ljava/util/Collection;");
    }

    @Override
    public void visitMethodInsn(int opcode, String owner, String name, String descriptor, boolean isInterface) {
        super.visitMethodInsn(opcode, owner, name, descriptor, isInterface);
        if (isSite(owner, name) && replaced.get(site++)) {
            super.visitMethodInsn(
                    Opcodes.INVOKESTATIC, NEW_COLLECTIONS, "trackedKeySet", "(Ljava/util/Set;)Ljava/util/Set;", false);
        }
    }
}
