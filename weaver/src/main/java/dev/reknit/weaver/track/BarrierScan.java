package dev.reknit.weaver.track;

import dev.reknit.weaver.check.state.PartParameters;
import dev.reknit.weaver.check.state.StateWrites;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import java.util.HashMap;
import java.util.Map;
import java.util.function.BiPredicate;
import net.bytebuddy.jar.asm.ClassVisitor;
import net.bytebuddy.jar.asm.Label;
import net.bytebuddy.jar.asm.MethodVisitor;
import net.bytebuddy.utility.OpenedClassReader;
import org.jspecify.annotations.Nullable;

/** Finds the methods that need barriers, by a dry run that discards its output. */
final class BarrierScan extends ClassVisitor {

    private final ClassModel type;
    private final TrackedNest nest;
    private final Escapes escapes;
    private final OpenFields open;
    private final BiPredicate<String, String> checkpointed;
    private final Map<String, Found> methods = new HashMap<>();

    /** Null unless the class has a checkpointed method, or is a local class of one that has. */
    final @Nullable PartParameters parts;

    boolean takesLocks;
    boolean opensScopes;

    /**
     * What is known of a method with barriers.
     *
     * @param line its first line; negative if it is not known
     * @param locals how many locals its code has
     * @param checkpointed whether scopes are opened for it
     * @param writesArrays as in {@link BarrierEmitter#writesArrays}
     * @param letsArraysOut as in {@link BarrierEmitter#letsArraysOut}
     * @param omitsUses as in {@link Barriers#hasTooManyUses}
     */
    record Found(
            int line,
            int locals,
            boolean checkpointed,
            boolean writesArrays,
            boolean letsArraysOut,
            boolean omitsUses) {}

    BarrierScan(
            ClassModel type,
            TrackedNest nest,
            Escapes escapes,
            OpenFields open,
            BiPredicate<String, String> checkpointed) {
        super(OpenedClassReader.ASM_API);
        this.type = type;
        this.nest = nest;
        this.escapes = escapes;
        this.open = open;
        this.checkpointed = checkpointed;
        this.parts = type.methods().stream().anyMatch(each -> checkpointed.test(each.name(), each.descriptor()))
                ? new PartParameters(type, open.index())
                : ofEnclosingClass(type, open.index());
    }

    /** The code of a local or anonymous class receives entities for its enclosing class, as a lambda does. */
    private static @Nullable PartParameters ofEnclosingClass(ClassModel type, ClassIndex index) {
        int end = type.name().lastIndexOf('$'); // See section 13.1 of the language specification.
        ClassModel enclosing = type.local() && end > 0
                ? index.find(type.name().substring(0, end)).orElse(null)
                : null;
        if (enclosing == null) {
            return null;
        }
        return enclosing.methods().stream().anyMatch(StateWrites::isAnnotated)
                ? new PartParameters(enclosing, index)
                : ofEnclosingClass(enclosing, index);
    }

    /** Returns the findings for a method, or null if the method needs no barriers. */
    @Nullable
    Found find(String name, String descriptor) {
        return methods.get(name + descriptor);
    }

    @Override
    public @Nullable MethodVisitor visitMethod(
            int access, String name, String descriptor, @Nullable String signature, String @Nullable [] exceptions) {
        if (name.equals("<clinit>")) {
            return null; // An initializer runs once, and is never rolled back.
        }
        boolean opens = checkpointed.test(name, descriptor);
        Barriers.Body body = new Barriers.Body(
                type.version(), access, name, descriptor, Barriers.Body.NO_LOG, /* locals= */ 0, opens);
        LockBarriers locks = new LockBarriers(new MethodVisitor(api) {}, body);
        Barriers barriers = new Barriers(locks, nest, escapes, open, body).copying(parts);
        return new MethodVisitor(api, barriers) {
            private int line = -1;

            @Override
            public void visitLineNumber(int number, Label start) {
                line = line < 0 ? number : line;
                super.visitLineNumber(number, start);
            }

            @Override
            public void visitMaxs(int maxStack, int maxLocals) {
                BarrierEmitter emitted = barriers.emitted();
                takesLocks |= locks.takesLocks();
                opensScopes |= opens;
                if (emitted.hasBarriers()
                        || (locks.takesLocks() && escapes.touches().reportsUses())) {
                    methods.put(
                            name + descriptor,
                            new Found(
                                    line,
                                    maxLocals,
                                    opens,
                                    emitted.writesArrays(),
                                    emitted.letsArraysOut(),
                                    barriers.hasTooManyUses()));
                }
            }
        };
    }
}
