package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.ClassFileException;
import net.bytebuddy.jar.asm.Attribute;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;

/**
 * Enforces the JVM's limits on a rewritten method where ASM does not. ASM would silently truncate an oversized count of
 * locals. It would also turn unknown attributes of the code into attributes of the method, so this visitor drops such
 * attributes.
 */
public final class Limits extends MethodVisitor {
    private static final int MAX_SIZE = 0xFFFF;
    private static final int MAX_DIMENSIONS = 31;

    private boolean inCode;

    /** Creates the visitor. */
    public Limits(MethodVisitor next) {
        super(OpenedClassReader.ASM_API, next);
    }

    /** Checks that a count fits in the two bytes that a class file has for it. */
    static void check(String what, int number) {
        if (number > MAX_SIZE) {
            throw ClassFileException.tooLarge(number + " " + what);
        }
    }

    /** Checks that a class can have this many members. */
    public static void checkMembers(int number) {
        check("members", number);
    }

    /** Checks that ASM can write an array type with this many dimensions into a frame. */
    static void checkDimensions(int number) {
        if (number > MAX_DIMENSIONS) {
            throw ClassFileException.tooLarge(number + " dimensions of an array");
        }
    }

    /** Checks that a generated name fits in a constant, assuming three bytes per character. */
    public static void checkName(String name) {
        check("bytes that a name may take", 3 * name.length());
    }

    /** Checks that a generated string fits in a constant (JVMS 4.4.7). */
    public static void checkText(CharSequence text) {
        check(
                "bytes of names in one text",
                text.chars()
                        .map(each -> each == 0 ? 2 : each < 0x80 ? 1 : each < 0x800 ? 2 : 3)
                        .sum());
    }

    @Override
    public void visitCode() {
        inCode = true;
        super.visitCode();
    }

    @Override
    public void visitAttribute(Attribute attribute) {
        if (!inCode) {
            super.visitAttribute(attribute);
        }
    }

    @Override
    public void visitMaxs(int maxStack, int maxLocals) {
        check("slots of stack in a method", maxStack);
        check("local variables in a method", maxLocals);
        super.visitMaxs(maxStack, maxLocals);
    }
}
