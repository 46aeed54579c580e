package dev.reknit.microprofile;

import dev.reknit.runtime.config.SyntheticAnnotation;
import jakarta.annotation.Priority;
import jakarta.enterprise.event.Observes;
import jakarta.enterprise.inject.spi.AfterDeploymentValidation;
import jakarta.enterprise.inject.spi.AnnotatedMethod;
import jakarta.enterprise.inject.spi.AnnotatedType;
import jakarta.enterprise.inject.spi.BeanManager;
import jakarta.enterprise.inject.spi.BeforeBeanDiscovery;
import jakarta.enterprise.inject.spi.BeforeShutdown;
import jakarta.enterprise.inject.spi.Extension;
import jakarta.enterprise.inject.spi.ProcessBean;
import jakarta.enterprise.inject.spi.ProcessManagedBean;
import jakarta.interceptor.Interceptor;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.microprofile.config.Config;
import org.eclipse.microprofile.config.ConfigProvider;
import org.eclipse.microprofile.faulttolerance.exceptions.FaultToleranceDefinitionException;
import org.jspecify.annotations.Nullable;

/**
 * Binds {@link FaultToleranceInterceptor} to MicroProfile's annotations, and creates an {@link Operation} for each
 * annotated method at deployment. Each container has its own instance.
 *
 * @hidden Internal; not part of the API.
 */
public class FaultToleranceExtension implements Extension {
    private static final String PRIORITY_KEY = "mp.fault.tolerance.interceptor.priority";
    private static final int DEFAULT_PRIORITY = Interceptor.Priority.PLATFORM_AFTER + 10;
    private static final List<String> OTHER_IMPLEMENTATIONS = List.of(
            "io.smallrye.faulttolerance.",
            "io.helidon.microprofile.faulttolerance.",
            "com.ibm.ws.microprofile.faulttolerance.",
            "fish.payara.microprofile.faulttolerance.",
            "org.apache.safeguard.");

    private final Map<Class<?>, AnnotatedType<?>> beanTypes = new ConcurrentHashMap<>();
    private final Map<Class<?>, Map<Method, Operation>> operations = new ConcurrentHashMap<>();
    private final Set<String> problems = ConcurrentHashMap.newKeySet();
    private volatile @Nullable Config config;

    void addInterceptor(@Observes BeforeBeanDiscovery event) {
        config = loadConfig();
        int priority = config.getOptionalValue(PRIORITY_KEY, Integer.class).orElse(DEFAULT_PRIORITY);
        Annotation binding = SyntheticAnnotation.of(FaultToleranceInterceptor.Binding.class, Map.of());
        Definition.ANNOTATIONS.forEach(
                each -> event.configureInterceptorBinding(each).add(binding));
        // Add the interceptor's annotations here instead of in its source, so that a container that scans this jar does
        // not find a second interceptor.
        event.addAnnotatedType(FaultToleranceInterceptor.class, FaultToleranceInterceptor.class.getName())
                .add(binding)
                .add(SyntheticAnnotation.of(Interceptor.class, Map.of()))
                .add(SyntheticAnnotation.of(Priority.class, Map.of("value", priority)));
    }

    private static Config loadConfig() {
        try {
            return ConfigProvider.getConfig();
        } catch (IllegalStateException missing) {
            throw new FaultToleranceDefinitionException(
                    "reknit-microprofile cannot load MicroProfile Config. Add an implementation, such as"
                            + " io.smallrye.config:smallrye-config",
                    missing);
        }
    }

    void collect(@Observes ProcessManagedBean<?> event) {
        beanTypes.put(event.getBean().getBeanClass(), event.getAnnotatedBeanClass());
    }

    void detectOtherImplementation(@Observes ProcessBean<?> event) {
        if (event.getBean() instanceof jakarta.enterprise.inject.spi.Interceptor<?> interceptor) {
            String name = interceptor.getBeanClass().getName();
            if (OTHER_IMPLEMENTATIONS.stream().anyMatch(name::startsWith)) {
                problems.add(name + " also implements MicroProfile Fault Tolerance, so each policy would apply twice."
                        + " Remove that implementation or reknit-microprofile");
            }
        }
    }

    void validate(@Observes AfterDeploymentValidation event, BeanManager beans) {
        for (AnnotatedType<?> type : beanTypes.values()) {
            for (AnnotatedMethod<?> method : type.getMethods()) {
                Definition definition = new Definition(type, method, beans);
                try {
                    if (definition.isDeclared()) {
                        operationsOf(type.getJavaClass())
                                .computeIfAbsent(method.getJavaMember(), any -> create(definition, beans));
                    }
                } catch (FaultToleranceDefinitionException invalid) {
                    problems.add(invalid.getMessage());
                }
            }
        }
        if (!problems.isEmpty()) {
            closeOperations();
            // A single problem becomes the cause of the container's exception.
            event.addDeploymentProblem(
                    new FaultToleranceDefinitionException(String.join("\n", new TreeSet<>(problems))));
        }
    }

    void shutdown(@Observes BeforeShutdown event) {
        closeOperations();
    }

    private void closeOperations() {
        operations.values().forEach(each -> each.values().forEach(Operation::close));
    }

    /** Returns the mutable map of a class's operations. The interceptor adds entries through {@link #discover}. */
    Map<Method, Operation> operationsOf(Class<?> bean) {
        return operations.computeIfAbsent(bean, any -> new ConcurrentHashMap<>());
    }

    /**
     * Creates an operation on demand: for an object that is not a managed bean, for a bridge method, or for a call made
     * during deployment.
     */
    Operation discover(Class<?> bean, Method called, BeanManager beans) {
        Method written = called.isBridge() ? Generics.bridged(called) : called;
        for (Class<?> each : List.of(bean, written.getDeclaringClass())) {
            AnnotatedType<?> type = beanTypes.computeIfAbsent(each, beans::createAnnotatedType);
            for (AnnotatedMethod<?> method : type.getMethods()) {
                if (method.getJavaMember().equals(written)) {
                    Definition definition = new Definition(type, method, beans);
                    if (definition.hasAnnotations()) {
                        return create(definition, beans);
                    }
                }
            }
        }
        throw new FaultToleranceDefinitionException(called
                + " is intercepted for a fault tolerance annotation that the container does not expose."
                + " Annotate the method or its class");
    }

    private Operation create(Definition definition, BeanManager beans) {
        try {
            return new Operation(definition, Objects.requireNonNull(config), beans);
        } catch (IllegalArgumentException invalid) {
            throw new FaultToleranceDefinitionException(definition + ": " + invalid.getMessage(), invalid);
        }
    }
}
