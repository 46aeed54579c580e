package dev.reknit.spring;

import dev.reknit.runtime.Declared;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.MethodGuard;
import dev.reknit.spring.ReknitProperties.Transactions;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.aopalliance.intercept.MethodInvocation;
import org.springframework.aop.Advisor;
import org.springframework.aop.PointcutAdvisor;
import org.springframework.aop.framework.Advised;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.util.ReflectionUtils;

/**
 * Gives each attempt a transaction. A woven method makes its attempts inside of Spring's proxy, so all would share one.
 * Here they are made just outside of the advice that begins it, and the proxy calls the method's own code in the end.
 * What comes before transactions stays outside: no fallback answers for a denied access, and {@code @Async} has the
 * attempts made on its thread.
 */
final class TransactionGuards implements BeanPostProcessor {
    /** By its name, since not every application has transactions. */
    private static final String ADVICE = "org.springframework.transaction.interceptor.TransactionInterceptor";

    private final Transactions wanted;

    TransactionGuards(Transactions wanted) {
        this.wanted = wanted;
    }

    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (wanted == Transactions.PER_ATTEMPT && bean instanceof Advised proxy && !proxy.isFrozen()) {
            for (Advisor each : proxy.getAdvisors()) {
                if (each instanceof PointcutAdvisor transactions
                        && each.getAdvice().getClass().getName().equals(ADVICE)) {
                    guard(proxy, transactions);
                    break;
                }
            }
        }
        return bean;
    }

    private static void guard(Advised proxy, PointcutAdvisor transactions) {
        Class<?> target = AopUtils.getTargetClass(proxy);
        Map<Method, MethodGuard> guards = new ConcurrentHashMap<>();
        Map<Method, Invoker> bodies = new ConcurrentHashMap<>();
        Set<Method> woven = woven(target, transactions);
        if (woven.isEmpty()) {
            return;
        }
        UnaryOperator<Method> code = called -> AopUtils.getMostSpecificMethod(called, target);
        Function<Method, MethodGuard> guard =
                code.andThen(each -> GuardedInvocation.guard(each.getDeclaringClass(), each));
        Function<Method, Invoker> body =
                code.andThen(each -> TransactionalAttempt.of(each, target, transactions.getAdvice()));
        Predicate<Method> meant = called -> woven.contains(code.apply(called));
        proxy.addAdvisor(
                proxy.indexOf(transactions),
                GuardedInvocation.advisor(
                        meant,
                        new GuardedInvocation(
                                call -> guards.computeIfAbsent(call.getMethod(), guard), MethodInvocation::getThis)));
        proxy.addAdvisor(GuardedInvocation.advisor(
                meant,
                call -> bodies.computeIfAbsent(call.getMethod(), body).invoke(call.getThis(), call.getArguments())));
    }

    /** The methods that have both policies and a transaction. */
    private static Set<Method> woven(Class<?> target, PointcutAdvisor transactions) {
        Set<Method> found = new HashSet<>();
        for (Method each : ReflectionUtils.getUniqueDeclaredMethods(target, ReflectionUtils.USER_DECLARED_METHODS)) {
            Declared declared = Declared.of(each);
            if (Modifier.isStatic(each.getModifiers())
                    || !declared.isGuarded()
                    || !transactions.getPointcut().getMethodMatcher().matches(each, target)) {
                continue;
            }
            if (declared.isWoven()) {
                found.add(each);
            } else if (WeavingCheck.isByAspectJ(each.getDeclaringClass())) {
                Environment.system()
                        .publish(SpringCode.SPRING_TRANSACTION_SHARED.with(target.getName(), each.getName()));
            }
        }
        return found;
    }
}
