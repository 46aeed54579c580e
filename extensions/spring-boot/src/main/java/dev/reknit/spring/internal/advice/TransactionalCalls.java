package dev.reknit.spring.internal.advice;

import dev.reknit.Step;
import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.Workflow;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.FailureMatcher;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.SuspendFunction;
import dev.reknit.runtime.internal.ContainerTransactions;
import dev.reknit.spring.SpringCode;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.Advisor;
import org.springframework.core.MethodClassKey;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionInterceptor;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Keeps the rows of failed attempts from committing where {@link PolicyAdvisor} cannot give each attempt its own
 * transaction. Inside the caller's transaction, a transactional method passes its failure on. A retried transactional
 * method that is called on {@code this} outside of any transaction gets the transactions that the proxy would begin.
 * Needs {@code spring-tx}.
 */
final class TransactionalCalls implements ContainerTransactions {
    private static final Set<Integer> BEGINNING = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_REQUIRES_NEW,
            TransactionDefinition.PROPAGATION_NESTED);

    private final Supplier<Stream<Advisor>> advisors;
    private final boolean perAttempt;
    private final Map<MethodClassKey, Transactional> methods = new ConcurrentHashMap<>();
    private final Set<Class<?>> examined = ConcurrentHashMap.newKeySet();
    private final Set<Method> reported = ConcurrentHashMap.newKeySet();

    /**
     * The singletons of this context. Several contexts may have beans of the same class, and a unit test may have
     * instances of that class that are not beans.
     */
    private final Set<Object> singletons =
            Collections.synchronizedSet(Collections.newSetFromMap(new IdentityHashMap<>()));

    private final Set<Class<?>> scoped = ConcurrentHashMap.newKeySet();

    /**
     * A transactional method of a bean, with policies.
     *
     * @param repeated whether a policy makes further attempts
     * @param ownTransactions whether the proxy applies the policies, so that woven ones never run in its transaction
     * @param mode the mode in its {@code @Timeout}, which settings may replace; null unless it has one and is blocking
     * @param guard applies the policies to a call that lacks a transaction; null if none is to be begun
     */
    private record Transactional(
            TransactionInterceptor advice,
            TransactionAttribute attribute,
            boolean repeated,
            boolean ownTransactions,
            @Nullable TimeoutMode mode,
            @Nullable ProxiedMethod guard) {
        /** Returns whether the attempts of a call run on other threads, outside of the caller's transaction. */
        boolean leavesThread(Object self) {
            return mode != null && (mode != TimeoutMode.INTERRUPT || (guard != null && guard.leavesThread(self)));
        }
    }

    /**
     * Marks a transaction that contains the rows of a failed attempt. Spring suspends and discards the mark together
     * with the transaction.
     */
    private record FailedAttempt(Throwable failure) implements TransactionSynchronization {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof FailedAttempt that && that.failure == failure;
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(failure);
        }
    }

    TransactionalCalls(Supplier<Stream<Advisor>> advisors, boolean perAttempt) {
        this.advisors = advisors;
        this.perAttempt = perAttempt;
    }

    void open() {
        OPEN.add(this);
    }

    void close() {
        OPEN.remove(this);
    }

    /**
     * Registers the object behind a bean's proxies.
     *
     * @param initialized false before its initialization, when Spring may not have created its advisors yet
     */
    void add(Object bean, boolean singleton, boolean initialized) {
        Class<?> type = ClassUtils.getUserClass(bean);
        if (!ApplicationClasses.isOfApplication(type)) {
            return;
        }
        if (!examined.contains(type) && (!mayHavePolicies(type) || examine(type) || initialized)) {
            examined.add(type);
        }
        if (singleton) {
            singletons.add(bean);
        } else {
            scoped.add(type);
        }
    }

    private static boolean mayHavePolicies(Class<?> type) {
        try {
            return Stream.of(ReflectionUtils.getAllDeclaredMethods(type))
                    .anyMatch(each -> each.getDeclaringClass() != Object.class
                            && AnnotationLookup.of(each).isGuarded());
        } catch (RuntimeException | LinkageError missingOptionalType) {
            return true;
        }
    }

    /** Examines the methods of a class for transactions. Returns whether any transactional advice exists. */
    private boolean examine(Class<?> type) {
        List<TransactionInterceptor> all = advisors.get()
                .map(Advisor::getAdvice)
                .filter(TransactionInterceptor.class::isInstance)
                .map(TransactionInterceptor.class::cast)
                .toList();
        try {
            for (TransactionInterceptor advice : all) {
                ReflectionUtils.doWithMethods(
                        type, method -> examine(method, type, advice), TransactionalCalls::mayBeTransactional);
            }
        } catch (IllegalStateException missingOptionalType) {
            // Spring cannot read the methods of such a class either, so they have no transactions.
        }
        return !all.isEmpty();
    }

    /**
     * Returns whether a method can be transactional. An annotation on the class does not apply to its private methods.
     */
    private static boolean mayBeTransactional(Method method) {
        return ReflectionUtils.USER_DECLARED_METHODS.matches(method)
                && !Modifier.isStatic(method.getModifiers())
                && (!Modifier.isPrivate(method.getModifiers())
                        || MergedAnnotations.from(method).stream()
                                .anyMatch(each -> each.getType().getSimpleName().equals("Transactional")));
    }

    private void examine(Method method, Class<?> type, TransactionInterceptor advice) {
        TransactionAttribute attribute = TransactionalAttempt.attribute(advice, method, type);
        if (attribute == null) {
            return;
        }
        AnnotationLookup annotationLookup = AnnotationLookup.of(method);
        int propagation = attribute.getPropagationBehavior();
        if (!annotationLookup.isGuarded()
                || !(TransactionalAttempt.JOINING.contains(propagation) || BEGINNING.contains(propagation))) {
            return;
        }
        boolean repeated = TransactionalAttempt.isRepeated(annotationLookup::annotation);
        boolean own = perAttempt && annotationLookup.isWoven();
        TimeoutMode mode = blockingMode(method, annotationLookup);
        boolean begins = own
                && (repeated || mode != null)
                && BEGINNING.contains(propagation)
                && canBegin(method, annotationLookup);
        methods.putIfAbsent(
                new MethodClassKey(method, type),
                new Transactional(
                        advice, attribute, repeated, own, mode, begins ? new ProxiedMethod(method, false) : null));
    }

    private static @Nullable TimeoutMode blockingMode(Method method, AnnotationLookup annotationLookup) {
        Timeout timeout = annotationLookup.annotation(Timeout.class);
        if (timeout == null || !annotationLookup.isWoven()) {
            return null;
        }
        GuardedMethod guarded = GuardedInvocation.find(method.getDeclaringClass(), method);
        return !guarded.asynchronous() && guarded.deferred() == null ? timeout.mode() : null;
    }

    /**
     * Returns whether this class may begin a transaction for a method. Steps are excluded, because
     * {@link StepTransactions} begins their transactions.
     */
    private static boolean canBegin(Method method, AnnotationLookup annotationLookup) {
        GuardedMethod guarded = GuardedInvocation.find(method.getDeclaringClass(), method);
        return guarded.hasBody()
                && !SuspendFunction.isSuspend(method)
                && annotationLookup.annotation(Step.class) == null
                && annotationLookup.annotation(Workflow.class) == null;
    }

    /** See {@link PolicyAdvisor#needsCallersThread}. */
    boolean needsCallersThread(Method method, Class<?> bean) {
        Transactional found = methods.get(new MethodClassKey(method, bean));
        return found != null && found.ownTransactions && found.mode == TimeoutMode.INTERRUPT && found.guard == null;
    }

    private @Nullable Transactional find(@Nullable Object self, Method method) {
        if (self == null) {
            return null;
        }
        Class<?> type = ClassUtils.getUserClass(self);
        Transactional found = methods.get(new MethodClassKey(method, type));
        return found != null && (scoped.contains(type) || singletons.contains(self)) ? found : null;
    }

    @Override
    public boolean commitsEachAttempt(@Nullable Object self, Method method, @Nullable Object call, boolean isStep) {
        return call instanceof ProxiedMethod.Call proxied
                ? proxied.isTransactional()
                : isStep && find(self, method) != null;
    }

    @Override
    public boolean lacksTransaction(Object self, Method method) {
        Transactional found = find(self, method);
        return found != null
                && found.guard != null
                && (found.leavesThread(self)
                        || (found.repeated && !TransactionSynchronizationManager.isActualTransactionActive()));
    }

    @Override
    public @Nullable Object callInTransactions(Object self, Method method, @Nullable Object[] arguments)
            throws Throwable {
        Transactional found = Objects.requireNonNull(find(self, method));
        return AdviceChain.call(
                self, method, arguments, Objects.requireNonNull(found.guard).around(List.of(found.advice), () -> {}));
    }

    @Override
    public @Nullable Predicate<Throwable> joinedBy(@Nullable Object self, Method method, @Nullable Object call) {
        // Only the attempt knows whether it has joined a transaction: after a commit, it can join one that Spring no
        // longer reports as active.
        if (call instanceof ProxiedMethod.Call proxied && proxied.isTransactional()) {
            return failure -> proxied.hasFailedInCallersTransaction() && passOn(method, failure);
        }
        if (!TransactionSynchronizationManager.isActualTransactionActive()) {
            return null;
        }
        Predicate<Throwable> rollsBack =
                call instanceof GuardedInvocation.Call client ? ofClient(client) : ofWoven(self, method);
        return failure -> isFromFailedAttempt(failure) || (rollsBack.test(failure) && passOn(method, failure));
    }

    /**
     * Returns a predicate for the failures by which a generated client, such as a repository, rolls back the caller's
     * transaction. The policies of such a client surround its transactional advice.
     */
    private static Predicate<Throwable> ofClient(GuardedInvocation.Call call) {
        return failure -> call.advice().stream()
                .anyMatch(each -> each instanceof TransactionInterceptor
                        && TransactionalAttempt.joinsAndRollsBack(each, call.invocation(), false, failure));
    }

    /**
     * Returns a predicate for the failures by which a woven method rolls back the caller's transaction. Woven policies
     * run in the current transaction whatever the propagation is, because their attempts do not pass through a proxy.
     */
    private Predicate<Throwable> ofWoven(@Nullable Object self, Method method) {
        Transactional found = find(self, method);
        if (self == null || found == null || (!found.ownTransactions && hasBegun(self, method))) {
            return failure -> false;
        }
        return failure -> TransactionalAttempt.rollsBack(found.attribute, found.repeated, failure);
    }

    /**
     * Returns whether a method has begun the current transaction. Spring names a transaction after the method that
     * began it.
     */
    private static boolean hasBegun(Object self, Method method) {
        String name = TransactionSynchronizationManager.getCurrentTransactionName();
        return ClassUtils.getQualifiedMethodName(method, self.getClass()).equals(name);
    }

    /** Records the failure for the policies of enclosing calls in the same transaction, and returns true. */
    private boolean passOn(Method method, Throwable failure) {
        if (TransactionSynchronizationManager.isSynchronizationActive()) {
            TransactionSynchronizationManager.registerSynchronization(new FailedAttempt(failure));
        }
        if (reported.add(method)) {
            Environment.current()
                    .publish(SpringCode.SPRING_CALLER_TRANSACTION_FAILED.with(
                            ClassUtils.getQualifiedMethodName(method)));
        }
        return true;
    }

    private static boolean isFromFailedAttempt(Throwable failure) {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(each -> each instanceof FailedAttempt attempt
                                && FailureMatcher.hasCause(failure, cause -> cause == attempt.failure));
    }
}
