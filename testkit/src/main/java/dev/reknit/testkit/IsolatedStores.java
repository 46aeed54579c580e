package dev.reknit.testkit;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.jupiter.api.extension.TestInstancePreDestroyCallback;
import org.junit.platform.commons.support.AnnotationSupport;

/**
 * Gives each test instance empty stores and new breakers, limits and budgets, starting at its construction. Each test
 * class gets a separate set for its static methods. JUnit detects this extension automatically; the extension acts only
 * if the parameter {@value #PARAMETER} is true.
 *
 * @hidden Internal; not part of the API.
 */
public final class IsolatedStores
        implements BeforeAllCallback,
                AfterAllCallback,
                TestInstancePreConstructCallback,
                TestInstancePreDestroyCallback {
    static final String PARAMETER = "reknit.isolateStores";

    private static final ThreadLocal<Deque<Isolation>> OPEN = ThreadLocal.withInitial(ArrayDeque::new);

    /** An active isolation. Its owner is the class of a test instance, or the context of a test class. */
    private record Isolation(Object owner, Runnable end) {}

    /** Creates the extension. Called by JUnit. */
    public IsolatedStores() {}

    /**
     * Returns whether a test gets isolated stores. Spring tests never do: Spring caches its beans beyond a test, so
     * their stores have to stay open.
     */
    private static boolean isEnabled(ExtensionContext context) {
        for (Class<?> each = context.getRequiredTestClass(); each != null; each = each.getEnclosingClass()) {
            if (AnnotationSupport.findRepeatableAnnotations(each, ExtendWith.class).stream()
                    .flatMap(extensions -> Stream.of(extensions.value()))
                    .anyMatch(extension -> extension.getSimpleName().equals("SpringExtension"))) {
                return false;
            }
        }
        return isSet(context, PARAMETER);
    }

    private static boolean isSet(ExtensionContext context, String parameter) {
        return Boolean.parseBoolean(
                context.getConfigurationParameter(parameter).orElse("").strip());
    }

    @Override
    public void beforeAll(ExtensionContext context) {
        if (context.getTestInstance().isEmpty()) {
            begin(context, context);
        }
    }

    @Override
    public void afterAll(ExtensionContext context) {
        end(context);
    }

    @Override
    public void preConstructTestInstance(TestInstanceFactoryContext instance, ExtensionContext context) {
        if (instance.getOuterInstance().isEmpty()) {
            begin(instance.getTestClass(), context);
        }
    }

    @Override
    public void preDestroyTestInstance(ExtensionContext context) {
        TestInstancePreDestroyCallback.preDestroyTestInstances(context, each -> end(each.getClass()));
    }

    /**
     * Begins an isolation. Sequential tests keep their environment, including its configuration, its listeners and the
     * threads that already use it.
     */
    private static void begin(Object owner, ExtensionContext context) {
        if (!isEnabled(context)) {
            return;
        }
        Environment.Binding binding =
                isSet(context, "junit.jupiter.execution.parallel.enabled") ? bindOwn() : switchParts();
        Environment environment = Environment.current();
        TemporaryStores stores = new TemporaryStores(environment, _ -> false);
        OPEN.get().push(new Isolation(owner, () -> {
            try (binding;
                    stores) {
                Reknit.shutdown();
            }
        }));
    }

    private static Environment.Binding bindOwn() {
        Environment system = Environment.system();
        Environment own = new Environment(system.clock(), system.scheduler(), null);
        own.add(system::publish);
        return own.bind();
    }

    private static Environment.Binding switchParts() {
        Environment environment = Environment.current();
        Map<Class<?>, Object> before = environment.switchParts(new ConcurrentHashMap<>());
        return () -> environment.switchParts(before);
    }

    /** Ends the owner's isolation, and any later ones that test instances with a failed constructor have left open. */
    private static void end(Object owner) {
        Deque<Isolation> open = OPEN.get();
        while (open.stream().anyMatch(each -> each.owner() == owner)) {
            open.pop().end().run();
        }
    }
}
