package dev.reknit.weaver.track;

import dev.reknit.weaver.check.InPlaceCalls;
import dev.reknit.weaver.model.ClassIndex;
import dev.reknit.weaver.model.ClassModel;
import dev.reknit.weaver.model.CodeUses.Use;
import dev.reknit.weaver.model.FieldModel;
import dev.reknit.weaver.model.InjectedFields;
import dev.reknit.weaver.model.MethodModel;
import dev.reknit.weaver.model.RawClassFile;
import dev.reknit.weaver.model.ReadingMethods;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import net.bytebuddy.jar.asm.Opcodes;
import net.bytebuddy.jar.asm.Type;
import org.jspecify.annotations.Nullable;

/**
 * Decides which operands of a call must be <i>touched</i>: reported to the runtime's {@code TouchLog} before the call,
 * because code without barriers may change them. The choice depends on the class that the call names:
 *
 * <ul>
 *   <li>A harmless class, or a comparing method of any class, needs no barriers.
 *   <li>For the JDK, {@link JdkTouchRules} chooses by the method and the argument types.
 *   <li>A collection library may write to each argument.
 *   <li>Code of this nest that cannot be overridden has barriers of its own.
 *   <li>For any other class, the runtime mostly decides whether the callee has barriers.
 * </ul>
 *
 * <p>Immutable operands never get a barrier. A call that starts or awaits other threads gets a special one.
 */
final class TouchRules {
    private static final String ATOMIC = "Ldev/reknit/Atomic;";

    /**
     * Prefixes of classes that change none of their arguments: arrays ({@code [}), loggers, checks, language runtimes,
     * and Reknit.
     */
    private static final List<String> HARMLESS = words("""
            [ org/slf4j/ org/apache/logging/ org/apache/log4j/ org/apache/commons/logging/ org/jboss/logging/
            java/util/logging/ java/lang/System java/util/regex/ java/time/ java/util/concurrent/locks/
            java/util/Comparator java/lang/CharSequence java/util/Objects java/nio/file/
            kotlin/jvm/internal/ scala/runtime/ com/google/common/base/Preconditions org/springframework/util/Assert
            dev/reknit/runtime/state/ dev/reknit/runtime/journal/commands/InputHooks
            dev/reknit/runtime/encoding/types/ConstructorValues
            """);

    /** The methods of the {@code HARMLESS} classes that nevertheless write to an argument. */
    private static final List<String> NOT_HARMLESS = words("appendReplacement appendTail formatTo");

    /** Like {@code HARMLESS}, but whole names rather than prefixes. */
    private static final List<String> HARMLESS_CLASSES =
            words("dev/reknit/runtime/durable/Outbox dev/reknit/runtime/durable/Checkpoints");

    /** Prefixes of libraries that may change a collection that they are given, but not its elements. */
    private static final List<String> COLLECTION_LIBRARIES = words("""
            kotlin/collections/ kotlin/sequences/ kotlin/text/ kotlin/Tuples kotlin/Pair scala/collection/ scala/jdk/
            scala/Predef scala/Option scala/Some scala/Tuple org/codehaus/groovy/runtime/ com/google/common/collect/
            com/google/common/base/ com/google/common/cache/ com/github/benmanes/caffeine/
            org/apache/commons/collections org/springframework/util/CollectionUtils
            it/unimi/dsi/fastutil/ org/eclipse/collections/ org/roaringbitmap/
            """);

    /** Methods of any class that only read. */
    private static final List<String> COMPARING = words("equals hashCode toString compareTo getClass");

    private final ClassModel type;
    private final TrackedNest nest;
    private final ClassIndex index;
    private final Escapes escapes;
    private final boolean enabled;

    /** Null unless the class belongs to a named library. */
    private final @Nullable ReadingMethods reading;

    /** The barrier of an operand. */
    enum Barrier {
        NONE,
        /** The call may write to the operand. */
        WRITING,
        /** Code of the operand, or of the class for a static call, is run, and may lack barriers. */
        CALLING,
        /**
         * The argument is passed to code that may or may not have barriers; the class of the called object determines
         * this at run time.
         */
        PASSING,
        /** Like {@link #PASSING}, but the callee is known to do nothing with a function except run it in place. */
        RUNNING,
        /** The argument is passed to code without barriers. */
        ESCAPING,
        /** The argument is a function to which the JDK passes the elements of a container or stream. */
        CALLBACK,
        /** A supplier of the collection that a collector fills. */
        SUPPLYING,
        /** The call hands work to another thread. Replaces the receiver's barrier. */
        FORKING,
        /** The call waits for work on another thread. Replaces the receiver's barrier. */
        JOINING,
        /** The call hands work to other threads and waits for that work. Replaces the receiver's barrier. */
        PARALLEL
    }

    TouchRules(ClassModel type, TrackedNest nest, ClassIndex index, Escapes escapes) {
        this.type = type;
        this.nest = nest;
        this.index = index;
        this.escapes = escapes;
        this.reading = index.weavesLibrary() ? new ReadingMethods(index) : null;
        this.enabled = !nest.saved().isEmpty() || hasAtomicMethod();
    }

    /** Splits a list of names at spaces and line breaks. */
    static List<String> words(String text) {
        return List.of(text.replace('\n', ' ').trim().split(" ", -1));
    }

    private boolean hasAtomicMethod() {
        for (String name : nest.members().keySet()) {
            if (hasAtomicMethod(index.find(name).orElse(type))) {
                return true;
            }
        }
        return hasAtomicMethod(type);
    }

    private static boolean hasAtomicMethod(ClassModel member) {
        for (MethodModel each : member.methods()) {
            if (each.annotation(ATOMIC).isPresent()) {
                return true;
            }
        }
        return false;
    }

    /** Whether the class gets these barriers: its nest has durable state or atomic methods. */
    boolean isEnabled() {
        return enabled;
    }

    /** Whether a method returns a view that writes to its receiver. */
    boolean returnsView(String owner, String name) {
        return enabled && JdkTouchRules.returnsView(owner, name);
    }

    /** Returns whether a field's type is a JDK type that writes to an underlying object which it does not expose. */
    boolean isCursor(String descriptor) {
        return enabled && JdkTouchRules.isCursor(descriptor);
    }

    /**
     * Returns the barriers of a call: the receiver's first, then one for each argument. Returns null if the call needs
     * no barriers.
     */
    Barrier @Nullable [] of(int opcode, String owner, String name, String descriptor) {
        if (!enabled || isHarmless(owner, name)) {
            return null;
        }
        Type[] arguments = Type.getArgumentTypes(descriptor);
        Barrier[] barriers = new Barrier[arguments.length + 1];
        Arrays.fill(barriers, Barrier.NONE);
        if (owner.startsWith("java/") || owner.equals("sun/misc/Unsafe")) {
            JdkTouchRules.choose(opcode, owner, name, arguments, barriers);
        } else if (InjectedFields.startsWithAny(owner, COLLECTION_LIBRARIES)) {
            Arrays.fill(barriers, Barrier.WRITING);
            barriers[0] = Barrier.CALLING;
        } else if (!escapes.callsOwnNest(opcode, owner, name, descriptor)) {
            chooseForApplication(owner, name, descriptor, barriers);
            if (InPlaceCalls.isListedAsRunning(new Use(/* isField= */ false, owner, name, descriptor), index)) {
                Arrays.setAll(barriers, i -> barriers[i] == Barrier.PASSING ? Barrier.RUNNING : barriers[i]);
            }
        }
        barriers[0] = receiverBarrier(opcode, owner, name, barriers[0]);
        for (int i = 0; i < arguments.length; i++) {
            boolean isPrimitive = arguments[i].getSort() < Type.ARRAY;
            if (isPrimitive || Escapes.isValue(arguments[i])) {
                barriers[i + 1] = Barrier.NONE;
            }
        }
        return hasAny(barriers) ? barriers : null;
    }

    /** Returns whether the class gets {@link UseBarriers}: it is more than a user of another nest's fields. */
    boolean reportsUses() {
        return (enabled || !nest.members().isEmpty()) && (type.version() & 0xFFFF) >= Opcodes.V1_5;
    }

    /** Returns the use barriers of a call; null if it needs none. */
    @Nullable
    UseRule useOf(int opcode, String owner, String name, String descriptor) {
        if (!reportsUses() || isHarmless(owner, name) || escapes.callsOwnNest(opcode, owner, name, descriptor)) {
            return null;
        }
        if (owner.startsWith("java/") || owner.equals("sun/misc/Unsafe")) {
            return UseRule.ofJdk(opcode, owner, name, descriptor);
        }
        ClassModel callee = owner.equals(type.name()) ? type : index.find(owner).orElse(null);
        if (callee != null
                && (isRecordConstructorOrAccessor(callee, name, Type.getArgumentTypes(descriptor).length)
                        || (name.equals("<init>") && host(callee).equals(host(type))))) {
            return null;
        }
        return UseRule.ofOther(
                opcode, owner, name, descriptor, callee != null && isForeignDefault(callee, name, descriptor));
    }

    /**
     * Returns whether a call only reads, and so can omit its use barriers. Its arguments and result must be values: the
     * barriers also note the routes to mutable objects, by which a rollback recognizes later writes as the call's own.
     * The fields of the callee are such routes too, so only a named library omits barriers. It has none when unwoven.
     */
    boolean onlyReads(String owner, String name, String descriptor) {
        if (reading == null) {
            return false;
        }
        for (Type each : Type.getArgumentTypes(descriptor)) {
            if (!isValueOrEnum(each, reading)) {
                return false;
            }
        }
        Type result = Type.getReturnType(descriptor);
        return !owner.startsWith("java/")
                && result.getSort() != Type.VOID
                && isValueOrEnum(result, reading)
                && reading.includes(new Use(/* isField= */ false, owner, name, descriptor));
    }

    private static boolean isValueOrEnum(Type of, ReadingMethods reading) {
        return of.getSort() < Type.ARRAY
                || (of.getSort() == Type.OBJECT && (Escapes.isValue(of) || reading.isEnum(of.getInternalName())));
    }

    /** Returns whether any operand has a barrier. */
    static boolean hasAny(Barrier[] barriers) {
        for (Barrier each : barriers) {
            if (each != Barrier.NONE) {
                return true;
            }
        }
        return false;
    }

    private static boolean isHarmless(String owner, String name) {
        return COMPARING.contains(name)
                || (InjectedFields.startsWithAny(owner, HARMLESS) && !NOT_HARMLESS.contains(name))
                || HARMLESS_CLASSES.contains(owner);
    }

    /** Corrects the barrier chosen for the receiver, if the call has no receiver or involves other threads. */
    private Barrier receiverBarrier(int opcode, String owner, String name, Barrier chosen) {
        boolean isNeeded;
        if (name.equals("<init>")) {
            isNeeded = false; // The receiver does not exist yet.
        } else if (opcode == Opcodes.INVOKESTATIC) {
            isNeeded = chosen == Barrier.CALLING && hasStaticState(owner);
        } else {
            isNeeded = true;
        }
        Barrier threadBarrier = JdkTouchRules.threadBarrier(owner, name);
        if (threadBarrier != Barrier.NONE) {
            return threadBarrier;
        }
        return isNeeded ? chosen : Barrier.NONE;
    }

    /** Returns whether a class has a static field through which its static methods may reach state. */
    private boolean hasStaticState(String owner) {
        boolean isAssumedStateless = RawClassFile.isPlatform(owner)
                || owner.startsWith("dev/reknit/runtime/")
                || InjectedFields.startsWithAny(owner, COLLECTION_LIBRARIES);
        ClassModel callee = isAssumedStateless ? null : index.find(owner).orElse(null);
        if (callee == null || (callee.access() & Opcodes.ACC_ENUM) != 0) {
            return false;
        }
        for (FieldModel each : callee.fields()) {
            if (isStaticState(each)) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether a field is static, is declared in the source, and may hold a mutable object but no logger. */
    private static boolean isStaticState(FieldModel field) {
        Type of = Type.getType(field.descriptor());
        return (field.access() & (Opcodes.ACC_STATIC | Opcodes.ACC_SYNTHETIC)) == Opcodes.ACC_STATIC
                && of.getSort() >= Type.ARRAY
                && !Escapes.isValue(of)
                && !field.descriptor().endsWith("Logger;");
    }

    private void chooseForApplication(String owner, String name, String descriptor, Barrier[] barriers) {
        ClassModel callee = owner.equals(type.name()) ? type : index.find(owner).orElse(null);
        if (callee != null && isRecordConstructorOrAccessor(callee, name, barriers.length - 1)) {
            return; // These are taken to change nothing.
        }
        if (callee != null && isForeignDefault(callee, name, descriptor)) {
            Arrays.fill(barriers, Barrier.ESCAPING);
        } else {
            Arrays.fill(barriers, Barrier.PASSING);
            // This class and the tracked or saveable classes of its nest are woven with barriers of their own.
            boolean hasOwnBarriers = owner.equals(type.name()) || nest.hasMark(owner);
            barriers[0] = hasOwnBarriers ? Barrier.NONE : Barrier.CALLING;
        }
    }

    private static boolean isRecordConstructorOrAccessor(ClassModel callee, String name, int argumentCount) {
        return "java/lang/Record".equals(callee.superName())
                && (name.equals("<init>")
                        || (argumentCount == 0 && callee.field(name).isPresent()));
    }

    /**
     * Returns whether a call may resolve to a default method of another nest. Such a method may lack barriers even if
     * the class of its receiver has them.
     */
    private boolean isForeignDefault(ClassModel callee, String name, String descriptor) {
        List<ClassModel> types = new ArrayList<>(index.withSuperclasses(callee));
        Set<String> seen = new HashSet<>();
        for (int i = 0; i < types.size(); i++) {
            ClassModel each = types.get(i);
            MethodModel method = each.method(name, descriptor).orElse(null);
            if (method != null) {
                return each.isInterface()
                        && !method.isStatic()
                        && !method.has(Opcodes.ACC_ABSTRACT)
                        && !host(each).equals(host(type));
            }
            for (String interfaceName : each.interfaces()) {
                ClassModel parent = !interfaceName.startsWith("java/") && seen.add(interfaceName)
                        ? index.find(interfaceName).orElse(null)
                        : null;
                if (parent != null) {
                    types.add(parent);
                }
            }
        }
        return false;
    }

    private static String host(ClassModel member) {
        return Objects.requireNonNullElse(member.nest().host(), member.name());
    }
}
