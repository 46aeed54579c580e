package dev.reknit.runtime.durable;

import com.google.errorprone.annotations.concurrent.GuardedBy;
import dev.reknit.Redundant;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.WeavingFormat;
import dev.reknit.runtime.durable.registry.Durables;
import dev.reknit.runtime.durable.registry.SubclassKind;
import dev.reknit.runtime.durable.replica.Replica;
import dev.reknit.runtime.durable.replica.ReplicaMethod;
import dev.reknit.runtime.durable.replica.ReplicaSet;
import dev.reknit.runtime.journal.commands.SameInputs;
import dev.reknit.runtime.redundancy.ReplicaPool;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The entry point of a class that has {@link Redundant} on the class. The proxy and its replicas are
 * all instances of that class; only the proxy has a value in the field {@code reknit$replicas}. The woven code
 * corresponds to:
 *
 * <pre>{@code
 * Ledger(String name) {
 *     if (GATE.isProxy()) {
 *         super();
 *         reknit$replicas = GATE.construct(this, "(Ljava/lang/String;)V", new Object[] {name});
 *         return;
 *     }
 *     ...                                  // as it was, with GATE.replicaIsNext() before this(...)
 * }
 *
 * long reknit$book(long amount) {          // the body, within policies, lock and journal
 *     if (reknit$replicas != null) {
 *         return (Long) GATE.call(reknit$replicas, "book(J)J", "reknit$book", new Object[] {amount});
 *     }
 *     ...
 * }
 * }</pre>
 *
 * <p>Continue at {@link ReplicaSet}. Safe for use by several threads.
 *
 * @hidden Linkage for woven code; not part of the API.
 */
public final class ReplicaGate {
    /** The number of the replica that this thread is constructing. */
    private static final ThreadLocal<@Nullable Integer> REPLICA_NUMBER = new ThreadLocal<>();

    /** Set from just before a replica's constructor is called until the first instruction of that constructor. */
    private static final ThreadLocal<@Nullable Boolean> REPLICA_IS_NEXT = new ThreadLocal<>();

    private final MethodHandles.Lookup lookup;
    private final String name;
    private final Map<String, ReplicaMethod> methods = new ConcurrentHashMap<>();

    @GuardedBy("this")
    private @Nullable Supplier<ReplicaPool> pools;

    private ReplicaGate(MethodHandles.Lookup lookup, String name) {
        this.lookup = lookup;
        this.name = name;
    }

    /**
     * Creates the gate. The static initializer of a woven class calls this, so it does almost no work.
     *
     * @param name the name of the class, for messages
     */
    public static ReplicaGate create(MethodHandles.Lookup lookup, String name) {
        return new ReplicaGate(lookup, name);
    }

    /**
     * Returns whether the application called the current constructor, so that the new object is the proxy and
     * not a replica. Consumes {@link #replicaIsNext}, so that an object which the constructor creates in turn is a
     * proxy again.
     */
    public boolean isProxy() {
        boolean isProxy = REPLICA_IS_NEXT.get() == null;
        REPLICA_IS_NEXT.remove();
        return isProxy;
    }

    /** Declares that the next constructor on this thread creates a replica. */
    public void replicaIsNext() {
        REPLICA_IS_NEXT.set(true);
    }

    /** Returns the number of the replica that this thread is constructing, or null. */
    static @Nullable Integer constructed() {
        return REPLICA_NUMBER.get();
    }

    /**
     * Constructs the replicas behind a proxy, and restores their saved state.
     *
     * @return the handle that the proxy passes to {@link #call}; null if the object is a container's proxy for another
     *     one
     * @throws Throwable the exception of a constructor, or of {@link DurableGate#constructed}
     */
    public @Nullable Object construct(Object proxy, String descriptor, @Nullable Object[] arguments) throws Throwable {
        Class<?> type = lookup.lookupClass();
        SubclassKind kind = proxy.getClass() == type ? SubclassKind.MADE : SubclassKind.of(proxy.getClass(), type);
        boolean onlyDelegates = kind == SubclassKind.PASSES_ON; // A container's proxy for another object.
        if (onlyDelegates) {
            return null;
        }
        boolean isOwnOrGeneratedClass = kind == SubclassKind.MADE;
        if (!isOwnOrGeneratedClass) {
            throw new IllegalStateException(proxy.getClass().getName() + " extends " + name
                    + ", whose replicas would lack the members of the subclass; keep an object of that class in a"
                    + " field instead");
        }
        Redundant annotation = type.getAnnotation(Redundant.class);
        MethodHandle constructor = lookup.findConstructor(
                        type, MethodType.fromMethodDescriptorString(descriptor, type.getClassLoader()))
                .asFixedArity();
        ReplicaSet replicas = new ReplicaSet(
                proxy, constructReplicas(constructor, arguments, annotation.replicas()), annotation, pool(annotation));
        Durables.of(Environment.current()).constructed(replicas, DurableGate.type(type));
        return replicas;
    }

    private List<Replica> constructReplicas(MethodHandle constructor, @Nullable Object[] arguments, int count)
            throws Throwable {
        List<Replica> replicas = new ArrayList<>();
        SameInputs inputs = new SameInputs(null); // All constructors see the same time and randomness.
        Integer enclosingNumber = REPLICA_NUMBER.get();
        for (int i = 0; i < count; i++) {
            try (SameInputs.Use _ = inputs.lead()) { // Supplies them to this thread, from the start.
                REPLICA_NUMBER.set(i);
                replicaIsNext();
                replicas.add(new Replica(i, constructor.invokeWithArguments(arguments)));
            } finally {
                REPLICA_IS_NEXT.remove();
                REPLICA_NUMBER.set(enclosingNumber);
            }
        }
        return List.copyOf(replicas);
    }

    private synchronized ReplicaPool pool(Redundant annotation) {
        if (pools == null) {
            pools = ReplicaPool.of(lookup, annotation);
        }
        return pools.get();
    }

    /**
     * Executes a call of the proxy on its replicas.
     *
     * @param method the method's name and descriptor
     * @param body the name of the method that has its body
     * @throws Throwable the exception of the call
     */
    public @Nullable Object call(Object replicas, String method, String body, @Nullable Object[] arguments)
            throws Throwable {
        ReplicaMethod known = methods.get(method);
        if (known == null) {
            known = ReplicaMethod.find(lookup, method, body);
            methods.put(method, known);
        }
        return ((ReplicaSet) replicas).call(known, arguments);
    }

    /** Rejects a class that has no {@link WeavingFormat}. */
    public static ReplicaGate of(MethodHandles.Lookup lookup, String name) {
        throw WeavingFormat.unnumbered();
    }
}
