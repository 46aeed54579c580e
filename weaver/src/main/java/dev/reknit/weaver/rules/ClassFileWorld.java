package dev.reknit.weaver.rules;

import dev.reknit.weaver.model.ClassIndex;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.aspectj.apache.bcel.classfile.ClassParser;
import org.aspectj.bridge.IMessageHandler;
import org.aspectj.weaver.ReferenceType;
import org.aspectj.weaver.ReferenceTypeDelegate;
import org.aspectj.weaver.bcel.BcelWorld;
import org.jspecify.annotations.Nullable;

/**
 * The types that AspectJ's matcher sees. They are read from the class files of an index, and never loaded. Not
 * thread-safe.
 *
 * <p>AspectJ's public {@code PointcutParser} is not used, because it would load the classes that it inspects. Each
 * thread uses its own world instead of locking a shared world, because a lock that is held while a class loader reads a
 * file can deadlock with the class loader's own lock.
 */
final class ClassFileWorld extends BcelWorld {
    private final ClassIndex index;
    private @Nullable String given;
    private byte @Nullable [] givenFile;

    ClassFileWorld(ClassIndex index, IMessageHandler messages) {
        super(List.of(), messages, null);
        this.index = index;
        setBehaveInJava5Way(true);
    }

    /** Makes this world resolve a class from the given bytes, overriding the index. */
    void give(String name, byte[] classFile) {
        given = name;
        givenFile = classFile;
    }

    @Override
    protected @Nullable ReferenceTypeDelegate resolveDelegate(ReferenceType type) {
        String erasure = type.getErasureSignature(); // a descriptor, such as Lcom/acme/Foo;
        String name = erasure.substring(1, erasure.length() - 1).replace('/', '.');
        if (name.equals(given) && givenFile != null) {
            return delegate(type, name, givenFile);
        }
        byte[] classFile = index.tryRead(name.replace('.', '/'));
        if (classFile == null) {
            return null;
        }
        try {
            return delegate(type, name, classFile);
        } catch (RuntimeException | AssertionError damaged) {
            return null; // A damaged class is treated as missing.
        }
    }

    private ReferenceTypeDelegate delegate(ReferenceType type, String name, byte[] classFile) {
        try {
            return buildBcelDelegate(
                    type, new ClassParser(new ByteArrayInputStream(classFile), name).parse(), false, false);
        } catch (IOException damaged) {
            throw new UncheckedIOException(damaged);
        }
    }
}
