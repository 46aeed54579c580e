package dev.reknit.weaver.rewrite;

import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.select.ClassPlan;
import dev.reknit.weaver.select.MethodPlan;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Comparator;
import java.util.List;
import net.bytebuddy.jar.asm.Opcodes;
import org.jspecify.annotations.Nullable;

/**
 * Computes the default {@code serialVersionUID} of a class. It depends, among other things, on the class initializer
 * and the method modifiers. If weaving changes these, the class must declare its original value, or existing serialized
 * data would become unreadable. Java Object Serialization Specification, section 4.6.
 */
public final class SerialVersion {
    private static final int CLASS_FLAGS =
            Opcodes.ACC_PUBLIC | Opcodes.ACC_FINAL | Opcodes.ACC_INTERFACE | Opcodes.ACC_ABSTRACT;
    private static final int FIELD_FLAGS = Opcodes.ACC_PUBLIC
            | Opcodes.ACC_PRIVATE
            | Opcodes.ACC_PROTECTED
            | Opcodes.ACC_STATIC
            | Opcodes.ACC_FINAL
            | Opcodes.ACC_VOLATILE
            | Opcodes.ACC_TRANSIENT;
    private static final int METHOD_FLAGS = Opcodes.ACC_PUBLIC
            | Opcodes.ACC_PRIVATE
            | Opcodes.ACC_PROTECTED
            | Opcodes.ACC_STATIC
            | Opcodes.ACC_FINAL
            | Opcodes.ACC_SYNCHRONIZED
            | Opcodes.ACC_NATIVE
            | Opcodes.ACC_ABSTRACT
            | Opcodes.ACC_STRICT;

    private SerialVersion() {}

    /** Returns the {@code serialVersionUID} that the woven class must declare, or null if it needs none. */
    static @Nullable Long toKeep(ClassPlan plan, ClassIndex index) {
        ClassModel type = plan.type();
        boolean hasClassInitializer = type.method("<clinit>", "()V").isPresent();
        return hasClassInitializer && !losesFlags(plan) ? null : toState(type, index);
    }

    /** Whether a non-private method may lose its {@code synchronized} modifier to a generated method. */
    private static boolean losesFlags(ClassPlan plan) {
        for (MethodPlan each : plan.methods()) {
            MethodModel method = each.method();
            if (method.has(Opcodes.ACC_SYNCHRONIZED) && !method.has(Opcodes.ACC_PRIVATE)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the {@code serialVersionUID} that a class must declare if it gains members or interfaces, or null if it
     * needs none.
     */
    public static @Nullable Long toState(ClassModel type, ClassIndex index) {
        boolean fixed = type.isInterface()
                || (type.access() & (Opcodes.ACC_ENUM | Opcodes.ACC_RECORD)) != 0
                || type.field("serialVersionUID").isPresent();
        return fixed || !mayInheritSerializable(type, index) ? null : compute(type);
    }

    private static boolean mayInheritSerializable(ClassModel type, ClassIndex index) {
        if (Names.OBJECT.equals(type.superName()) && type.interfaces().isEmpty()) {
            return false;
        }
        if (type.superName() != null && mayBeSerializable(type.superName(), index)) {
            return true;
        }
        for (String each : type.interfaces()) {
            if (mayBeSerializable(each, index)) {
                return true;
            }
        }
        return false;
    }

    private static boolean mayBeSerializable(String name, ClassIndex index) {
        return !name.equals(Names.OBJECT)
                && index.isSubtype(name, "java/io/Serializable").orElse(true);
    }

    static long compute(ClassModel type) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeUTF(type.binaryName());
            out.writeInt(type.modifiers() & CLASS_FLAGS);
            for (String each : type.interfaces().stream().sorted(byBinaryName()).toList()) {
                out.writeUTF(each.replace('/', '.'));
            }
            writeFields(type, out);
            if (type.method("<clinit>", "()V").isPresent()) {
                write(out, "<clinit>", Opcodes.ACC_STATIC, "()V");
            }
            writeMethods(
                    type.methods().stream()
                            .filter(each -> each.name().equals("<init>"))
                            .toList(),
                    out);
            writeMethods(
                    type.methods().stream()
                            .filter(each -> !each.isInitializer())
                            .toList(),
                    out);
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        return first8(sha1(bytes.toByteArray()));
    }

    private static Comparator<String> byBinaryName() {
        return Comparator.comparing(name -> name.replace('/', '.'));
    }

    private static void writeFields(ClassModel type, DataOutputStream out) throws IOException {
        List<FieldModel> sorted = type.fields().stream()
                .filter(each -> (each.access() & Opcodes.ACC_PRIVATE) == 0
                        || (each.access() & (Opcodes.ACC_STATIC | Opcodes.ACC_TRANSIENT)) == 0)
                .sorted(Comparator.comparing(FieldModel::name))
                .toList();
        for (FieldModel each : sorted) {
            write(out, each.name(), each.access() & FIELD_FLAGS, each.descriptor());
        }
    }

    private static void writeMethods(List<MethodModel> methods, DataOutputStream out) throws IOException {
        List<MethodModel> sorted = methods.stream()
                .filter(each -> !each.has(Opcodes.ACC_PRIVATE))
                .sorted(Comparator.comparing(MethodModel::name).thenComparing(MethodModel::descriptor))
                .toList();
        for (MethodModel each : sorted) {
            write(
                    out,
                    each.name(),
                    each.access() & METHOD_FLAGS,
                    each.descriptor().replace('/', '.'));
        }
    }

    private static void write(DataOutputStream out, String name, int flags, String descriptor) throws IOException {
        out.writeUTF(name);
        out.writeInt(flags);
        out.writeUTF(descriptor);
    }

    private static byte[] sha1(byte[] bytes) {
        try {
            return MessageDigest.getInstance("SHA").digest(bytes);
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java platform has SHA-1", missing);
        }
    }

    /** Returns the first eight bytes as a little-endian number. */
    private static long first8(byte[] hash) {
        long version = 0;
        for (int i = 7; i >= 0; i--) {
            version = version << 8 | hash[i] & 0xFF;
        }
        return version;
    }
}
