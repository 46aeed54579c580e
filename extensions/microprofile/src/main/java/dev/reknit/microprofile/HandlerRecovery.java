package dev.reknit.microprofile;

import jakarta.enterprise.context.spi.CreationalContext;
import jakarta.enterprise.inject.Any;
import jakarta.enterprise.inject.spi.Bean;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.Unmanaged;
import jakarta.inject.Inject;
import jakarta.interceptor.InvocationContext;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Type;
import java.util.HashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.eclipse.microprofile.faulttolerance.ExecutionContext;
import org.eclipse.microprofile.faulttolerance.FallbackHandler;
import org.jspecify.annotations.Nullable;

/** A fallback handler. Unless it is a bean with a scope, each use creates, injects and destroys an instance. */
final class HandlerRecovery implements Recovery {
    private final Class<? extends FallbackHandler<?>> type;
    private final Function<ExecutionContext, @Nullable Object> handler;

    HandlerRecovery(Class<? extends FallbackHandler<?>> type, Definition definition, BeanManager beans) {
        this.type = type;
        Generics generics = new Generics(definition.bean(), type);
        Type required = definition.method().getGenericReturnType();
        Type handled = FallbackHandler.class.getTypeParameters()[0];
        if (!generics.accepts(required, handled)) {
            throw new IllegalArgumentException("Fallback.value = " + name() + " returns " + generics.name(handled)
                    + "; name a handler that returns " + generics.name(required));
        }
        try {
            Bean<?> bean = find(beans);
            handler = bean != null ? managed(bean, beans) : unmanaged(new Unmanaged<>(beans, type));
        } catch (RuntimeException invalid) {
            throw new IllegalArgumentException(
                    "Fallback.value = " + name() + " cannot be created: " + invalid.getMessage(), invalid);
        }
    }

    /** Finds the handler's bean. An alternative may replace the named class, but an ordinary subclass may not. */
    private @Nullable Bean<?> find(BeanManager beans) {
        Set<Bean<?>> candidates = new HashSet<>(beans.getBeans(type, Any.Literal.INSTANCE));
        if (candidates.stream().anyMatch(each -> each.getBeanClass() == type)) {
            candidates.removeIf(each -> each.getBeanClass() != type && !each.isAlternative());
        }
        if (candidates.isEmpty() && !hasBeanConstructor()) {
            throw new IllegalArgumentException("name a concrete class with a no-argument or @Inject constructor");
        }
        return beans.resolve(candidates);
    }

    private boolean hasBeanConstructor() {
        return !Modifier.isAbstract(type.getModifiers())
                && Stream.of(type.getDeclaredConstructors())
                        .anyMatch(each -> each.getParameterCount() == 0 || each.isAnnotationPresent(Inject.class));
    }

    private Function<ExecutionContext, @Nullable Object> managed(Bean<?> bean, BeanManager beans) {
        return context -> {
            CreationalContext<?> creation = beans.createCreationalContext(bean);
            try {
                return type.cast(beans.getReference(bean, type, creation)).handle(context);
            } finally {
                creation.release();
            }
        };
    }

    private static Function<ExecutionContext, @Nullable Object> unmanaged(
            Unmanaged<? extends FallbackHandler<?>> factory) {
        return context -> {
            var instance = factory.newInstance().produce().inject().postConstruct();
            try {
                return instance.get().handle(context);
            } finally {
                instance.preDestroy().dispose();
            }
        };
    }

    @Override
    public String name() {
        return type.getName();
    }

    @Override
    public @Nullable Object recover(InvocationContext invocation, Throwable failure) {
        return handler.apply(new FailedInvocation(invocation, failure));
    }

    private record FailedInvocation(InvocationContext invocation, Throwable failure) implements ExecutionContext {
        @Override
        public Method getMethod() {
            return invocation.getMethod();
        }

        @Override
        public Object[] getParameters() {
            return invocation.getParameters();
        }

        @Override
        public Throwable getFailure() {
            return failure;
        }
    }
}
