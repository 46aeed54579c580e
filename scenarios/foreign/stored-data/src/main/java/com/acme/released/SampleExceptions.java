package com.acme.released;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;

/** Creates the exceptions of Reknit with sample values. It uses reflection, because most of them are not public. */
public final class SampleExceptions {
    /** The exceptions that can leave a step, by themselves, as a cause or suppressed. */
    public static final List<String> TYPES = List.of(
            "dev.reknit.AllInstancesFailedException",
            "dev.reknit.AtomicConflictException",
            "dev.reknit.BackedUpException",
            "dev.reknit.BulkheadException",
            "dev.reknit.CheckpointDeadlockException",
            "dev.reknit.CircuitBreakerOpenException",
            "dev.reknit.LockTimeoutException",
            "dev.reknit.LockedException",
            "dev.reknit.NoMajorityException",
            "dev.reknit.NoQuorumException",
            "dev.reknit.OutcomeUnknownException",
            "dev.reknit.RateLimitException",
            "dev.reknit.RefusedCallException",
            "dev.reknit.ResultRejectedException",
            "dev.reknit.StateCaptureException",
            "dev.reknit.StateRecoveryException",
            "dev.reknit.StateRestoreException",
            "dev.reknit.TimeoutException",
            "dev.reknit.cluster.internal.rpc.RequestException",
            "dev.reknit.cluster.internal.state.Trials$PartlyRead",
            "dev.reknit.cluster.internal.state.Trials$Unexecutable",
            "dev.reknit.jdbc.transaction.CommitUnknownException",
            "dev.reknit.jdbc.transaction.NotCommittedException",
            "dev.reknit.runtime.WeavingFormatError",
            "dev.reknit.runtime.atomic.RolledBackException",
            "dev.reknit.runtime.backup.ContentWriter$UnreadableException",
            "dev.reknit.runtime.config.DoubtfulValueException",
            "dev.reknit.runtime.config.SettingException",
            "dev.reknit.runtime.durable.check.BuildException",
            "dev.reknit.runtime.durable.checkpoint.CallStillRunningException",
            "dev.reknit.runtime.durable.shared.VersionedStore$CommitUnknownException",
            "dev.reknit.runtime.encoding.StateReadException",
            "dev.reknit.runtime.encoding.stored.Refusal",
            "dev.reknit.runtime.internal.IncompleteRuntimeException",
            "dev.reknit.runtime.internal.LocationException",
            "dev.reknit.runtime.internal.SetupException",
            "dev.reknit.runtime.journal.ReplayException",
            "dev.reknit.runtime.quorum.QuorumException",
            "dev.reknit.runtime.quorum.Rounds$Setback",
            "dev.reknit.runtime.shipping.Download$DamageException",
            "dev.reknit.runtime.store.Contents$AlteredException",
            "dev.reknit.runtime.store.RemoteFolder$UnavailableException",
            "dev.reknit.runtime.store.StoreCorruptException",
            "dev.reknit.runtime.store.StoreException",
            "dev.reknit.runtime.store.StoreFailedException",
            "dev.reknit.runtime.store.StoreLockedException",
            "dev.reknit.workflow.StepFailedException",
            "dev.reknit.workflow.WorkflowException",
            "dev.reknit.workflow.internal.FencedException",
            "dev.reknit.workflow.internal.Misuse$Argument",
            "dev.reknit.workflow.internal.Misuse$Place",
            "dev.reknit.workflow.internal.values.Values$Loss");

    private static final Map<Class<?>, Object> VALUES = Map.ofEntries(
            Map.entry(String.class, "sample"),
            Map.entry(Object.class, "object"),
            Map.entry(boolean.class, true),
            Map.entry(int.class, 7),
            Map.entry(long.class, 70L),
            Map.entry(Duration.class, Duration.ofSeconds(3)),
            Map.entry(UUID.class, new UUID(1, 2)),
            Map.entry(Class.class, Cart.class),
            Map.entry(List.class, List.of()),
            Map.entry(Throwable.class, new IOException("cause")),
            Map.entry(Exception.class, new IOException("cause")),
            Map.entry(IOException.class, new IOException("cause")),
            Map.entry(IllegalArgumentException.class, new IllegalArgumentException("cause")),
            Map.entry(SQLException.class, new SQLException("duplicate", "23505")));

    private SampleExceptions() {}

    /** Returns an error as the cause of a {@link CompletionException}, since a run records it only as a cause. */
    static Exception create(String name) throws ReflectiveOperationException {
        Class<?> type = Class.forName(name);
        Optional<Object> constructed = construct(type);
        Object created = constructed.isPresent() ? constructed.get() : constructAsSuperclass(type);
        return created instanceof Error error ? new CompletionException(error) : (Exception) created;
    }

    /** Calls the longest constructor for whose parameters there are sample values. */
    private static Optional<Object> construct(Class<?> type) throws ReflectiveOperationException {
        List<Constructor<?>> longestFirst = Stream.of(type.getDeclaredConstructors())
                .sorted(Comparator.<Constructor<?>>comparingInt(each -> -each.getParameterCount())
                        .thenComparing(Constructor::toString))
                .toList();
        for (Constructor<?> each : longestFirst) {
            List<Object> arguments = new ArrayList<>();
            for (Class<?> parameter : each.getParameterTypes()) {
                value(parameter).ifPresent(arguments::add);
            }
            if (arguments.size() == each.getParameterCount()) {
                each.setAccessible(true);
                return Optional.of(each.newInstance(arguments.toArray()));
            }
        }
        return Optional.empty();
    }

    private static Optional<Object> value(Class<?> type) throws ReflectiveOperationException {
        if (type.isEnum()) {
            return Optional.of(type.getEnumConstants()[1]);
        }
        return type.isRecord() ? construct(type) : Optional.ofNullable(VALUES.get(type));
    }

    /** Runs only a constructor of the superclass, for an exception whose own constructors need a part of the runtime. */
    private static Object constructAsSuperclass(Class<?> type) throws ReflectiveOperationException {
        Class<?> factory = Class.forName("sun.reflect.ReflectionFactory");
        Object constructor = factory.getMethod("newConstructorForSerialization", Class.class, Constructor.class)
                .invoke(
                        factory.getMethod("getReflectionFactory").invoke(null),
                        type,
                        type.getSuperclass().getConstructor(String.class));
        return ((Constructor<?>) constructor).newInstance("sample");
    }
}
