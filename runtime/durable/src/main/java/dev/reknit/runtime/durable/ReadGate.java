package dev.reknit.runtime.durable;

import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.durable.commit.EarlyReads;
import dev.reknit.runtime.durable.context.MovableObject;
import dev.reknit.runtime.journal.commands.JournalOwner;
import dev.reknit.runtime.state.CheckpointGate;
import dev.reknit.runtime.state.InstanceLock;
import dev.reknit.runtime.state.ReadLog;
import dev.reknit.runtime.state.Scope;
import dev.reknit.runtime.state.UndoLog;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * The entry point for the read-only methods of a durable class, such as getters. They prepare no rollback and take no
 * lock, unless the configuration replicates the object. They then first synchronize with the other members, as all
 * methods of a {@link dev.reknit.Replicated} class do. The woven code corresponds to:
 *
 * <pre>{@code
 * long balance() {
 *     if (GATE.hasToAsk(this)) {
 *         return (Long) GATE.read(this, "balance()J", new Object[] {});    // calls balance() again, within a scope
 *     }
 *     ...                                                                  // as it was
 * }
 * }</pre>
 *
 * <p>An object of a shared store (a {@link MovableObject}) is updated likewise, and shows only committed state.
 *
 * <p>Safe for use by several threads.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class ReadGate {
    /** The gate of each class, set by its static initializer. */
    private static final ClassValue<AtomicReference<@Nullable ReadGate>> GATES = new ClassValue<>() {
        @Override
        protected AtomicReference<@Nullable ReadGate> computeValue(Class<?> type) {
            return new AtomicReference<>();
        }
    };

    /** The object that this thread is reading after it has synchronized. A read scope does not always hold the lock. */
    private static final ThreadLocal<@Nullable Object> READ = new ThreadLocal<>();

    /** The methods that always read the local state, since collections and loggers call them. */
    private static final Set<String> LOCAL_NAMES = Set.of("toString", "hashCode", "equals");

    private final MethodHandles.Lookup lookup;
    private final Map<String, Reader> readers = new ConcurrentHashMap<>();

    /**
     * Whether any object of the class is replicated or shared. Not volatile: the object's constructor sets it, so
     * every thread that has the object sees it.
     */
    private boolean isSwitchedOn;

    /** A read-only method with its gate. The handle {@code body} takes the object and an array of arguments. */
    private record Reader(CheckpointGate gate, MethodHandle body, Class<?> resultType) {}

    private ReadGate(MethodHandles.Lookup lookup) {
        this.lookup = lookup;
    }

    /**
     * Creates the gate. The static initializer of a woven class calls this, so it does almost no work.
     *
     * @param name the name of the class, which woven code passes to every gate
     */
    public static ReadGate create(MethodHandles.Lookup lookup, String name) {
        ReadGate gate = new ReadGate(lookup);
        GATES.get(lookup.lookupClass()).set(gate);
        return gate;
    }

    /**
     * Makes the read-only methods that a class declares check whether their object is replicated. Returns false if the
     * class has no gate.
     */
    public static boolean switchOn(Class<?> type) {
        ReadGate gate = GATES.get(type).get();
        if (gate != null) {
            gate.isSwitchedOn = true;
        }
        return gate != null;
    }

    /**
     * Returns a method that a class declares with neither a scope nor a gate; null if there is none. Such a method
     * could read an outdated state, so its class can be neither replicated nor shared.
     */
    public static @Nullable Method unguardedMethod(Class<?> type) {
        boolean hasGate = GATES.get(type).get() != null;
        List<Method> methods = List.of(type.getDeclaredMethods());
        for (Method method : methods) {
            int modifiers = method.getModifiers();
            boolean needsScope = (modifiers & (Modifier.STATIC | Modifier.PRIVATE | Modifier.ABSTRACT)) == 0
                    && (!hasGate || Modifier.isNative(modifiers))
                    && !method.isSynthetic()
                    && !LOCAL_NAMES.contains(method.getName())
                    && !method.getName().startsWith(GuardedMethod.BODY_PREFIX);
            // If a method has a scope, the weaver has moved its body to a method with this name.
            String bodyName = GuardedMethod.BODY_PREFIX + method.getName();
            if (needsScope
                    && methods.stream().noneMatch(other -> other.getName().equals(bodyName))) {
                return method;
            }
        }
        return null;
    }

    /**
     * Returns whether a method must delegate its call to {@link #read}. Also lets {@link EarlyReads} report a read of
     * changes that are not durable yet.
     */
    public boolean hasToAsk(Object self) {
        MovableObject movable = isSwitchedOn ? MovableObject.of(self) : null;
        if (movable != null) { // In a shared store, the outermost read has to update the object.
            return !movable.isUsedByThisThread();
        }
        if (ReadLog.current() == null) { // An atomic call validates its reads, and waits until they are durable.
            EarlyReads.reading(self, ReadGate.class);
        }
        return isSwitchedOn && isOutermostReadOfReplica(self);
    }

    private static boolean isOutermostReadOfReplica(Object self) {
        InstanceLock lock = InstanceLock.of(self);
        return lock.listener() instanceof JournalOwner owner
                && owner.isReplicated()
                && owner.isOf(self) // It is no field-by-field copy, which shares the lock.
                && !lock.isHeldByCurrentThread() // No call on the object encloses the read.
                && READ.get() != self; // Nor does another read.
    }

    /**
     * Calls a method once the object reflects every call that has returned in any process. Other calls are excluded
     * while the method runs.
     *
     * @param method the name and descriptor of the method that has the body
     * @throws dev.reknit.NoQuorumException if the other members cannot be reached
     * @throws Throwable the method's exception
     */
    public @Nullable Object read(Object self, String method, @Nullable Object[] arguments) throws Throwable {
        Reader reader = readers.get(method);
        if (reader == null) {
            reader = find(method);
            readers.put(method, reader);
        }
        MovableObject movable = MovableObject.of(self);
        if (movable != null && !movable.locksForQuery(reader.resultType)) {
            MethodHandle body = reader.body;
            return movable.read(object -> (Object) body.invokeExact(object, arguments));
        }
        Object enclosing = READ.get();
        Scope scope = reader.gate.open(self, null);
        Object result;
        try {
            READ.set(self);
            result = reader.body.invokeExact(self, arguments);
            if (movable != null) {
                UndoLog.copyRead(result); // A getter has no barrier that would copy it for a rollback.
                scope.returning(result);
            }
        } catch (Throwable failure) {
            scope.failed(failure);
            throw failure;
        } finally {
            READ.set(enclosing);
        }
        scope.succeeded();
        return result;
    }

    /** Links the method with a name and descriptor. If the weaver has moved its body, the name has the body prefix. */
    private Reader find(String method) throws ReflectiveOperationException {
        Class<?> owner = lookup.lookupClass();
        String bodyName = method.substring(0, method.lastIndexOf('('));
        String descriptor = method.substring(bodyName.length());
        String declaredName = bodyName.startsWith(GuardedMethod.BODY_PREFIX)
                ? bodyName.substring(GuardedMethod.BODY_PREFIX.length())
                : bodyName;
        MethodType type = MethodType.fromMethodDescriptorString(descriptor, owner.getClassLoader());
        return new Reader(
                CheckpointGate.ofAttempts(lookup, declaredName, descriptor, /* withArguments= */ false),
                lookup.findSpecial(owner, bodyName, type, owner)
                        .asFixedArity()
                        .asType(MethodType.genericMethodType(type.parameterCount() + 1))
                        .asSpreader(Object[].class, type.parameterCount()),
                type.returnType());
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static ReadGate of(MethodHandles.Lookup lookup, String name) {
        throw WeavingFormat.unnumbered();
    }
}
