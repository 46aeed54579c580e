package dev.reknit.spring.internal.advice;

import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.aopalliance.intercept.MethodInterceptor;
import org.aopalliance.intercept.MethodInvocation;
import org.jspecify.annotations.Nullable;
import org.springframework.cache.interceptor.CacheEvictOperation;
import org.springframework.cache.interceptor.CacheInterceptor;
import org.springframework.cache.interceptor.CacheOperation;
import org.springframework.cache.interceptor.CacheOperationSource;
import org.springframework.core.ReactiveAdapterRegistry;
import org.springframework.util.ClassUtils;

/**
 * Keeps the result of one call's fallback out of Spring's caches. The caches surround the policies, so that a hit takes
 * no permit. A step inside each cache turns that result into a {@link CarriedOutcome}, and one outside turns it back.
 */
final class UncachedFallback implements Runnable {
    private static final String JCACHE = "org.springframework.cache.jcache.interceptor.JCacheInterceptor";
    private static final boolean HAS_REACTOR =
            ClassUtils.isPresent("reactor.core.publisher.Flux", UncachedFallback.class.getClassLoader());

    private volatile boolean isUsed;

    /** Returns whether a piece of advice may store the results of a method. */
    static boolean storesResults(Object advice, Method method, @Nullable Class<?> target) {
        if (!(advice instanceof CacheInterceptor cache)) {
            return AdviceChain.is(advice, JCACHE);
        }
        CacheOperationSource source = cache.getCacheOperationSource();
        Collection<CacheOperation> operations = source == null ? null : source.getCacheOperations(method, target);
        return operations != null && !operations.stream().allMatch(CacheEvictOperation.class::isInstance);
    }

    /** Records that a fallback supplies the result. */
    @Override
    public void run() {
        isUsed = true;
    }

    /** Returns the advice of a call with a step on either side of each cache. */
    List<Object> around(List<Object> advice, MethodInvocation call) {
        List<Object> all = new ArrayList<>();
        for (Object each : advice) {
            all.addAll(
                    storesResults(each, call.getMethod(), AdviceChain.targetClass(call))
                            ? List.of(
                                    (MethodInterceptor) UncachedFallback::unwrap, each, (MethodInterceptor) this::wrap)
                            : List.of(each));
        }
        return all;
    }

    private @Nullable Object wrap(MethodInvocation call) throws Throwable {
        Object result = call.proceed();
        if (result instanceof CompletableFuture<?> future) {
            return future.thenApply(this::unlessOfFallback);
        }
        return result != null && isReactive(call)
                ? CarriedPublishers.wrap(result, _ -> isUsed, _ -> false)
                : unlessOfFallback(result);
    }

    private @Nullable Object unlessOfFallback(@Nullable Object value) {
        if (isUsed) {
            throw new CarriedOutcome(value, /* failure= */ null);
        }
        return value;
    }

    private static @Nullable Object unwrap(MethodInvocation call) throws Throwable {
        try {
            Object result = call.proceed();
            if (result instanceof CompletableFuture<?> future) {
                return CarriedOutcome.unwrap(future);
            }
            return result != null && isReactive(call) ? CarriedPublishers.unwrap(result) : result;
        } catch (CarriedOutcome carried) {
            return carried.value;
        }
    }

    private static boolean isReactive(MethodInvocation call) {
        return HAS_REACTOR
                && ReactiveAdapterRegistry.getSharedInstance()
                                .getAdapter(call.getMethod().getReturnType())
                        != null;
    }
}
