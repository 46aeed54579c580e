package dev.reknit.workflow.internal.testing;

import dev.reknit.Step;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.workflow.internal.execution.Overrides;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.Collection;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Calls Mockito's public API by reflection, because only an application's tests have it. Thread-safe. */
final class MockitoAccess {
    /** The class that Mockito adds to the boot class path when it begins to mock without subclasses. */
    private static final String DISPATCHER = "org.mockito.internal.creation.bytebuddy.inject.MockMethodDispatcher";

    private final Class<?> mockitoClass;
    private volatile boolean hasAttached;

    /** Answers a call on a {@linkplain #standIn stand-in}. */
    interface Answer {
        @Nullable
        Object to(Method method, @Nullable Object[] arguments) throws Throwable;
    }

    private MockitoAccess(Class<?> mockitoClass) {
        this.mockitoClass = mockitoClass;
    }

    /** Returns null if a class loader does not have Mockito. */
    static @Nullable MockitoAccess of(@Nullable ClassLoader loader) {
        try {
            return new MockitoAccess(Class.forName("org.mockito.Mockito", false, loader));
        } catch (ClassNotFoundException | LinkageError notATest) {
            return null;
        }
    }

    /** Returns whether an object is a mock or a spy. */
    boolean isMock(Object object) {
        try {
            return isInUse(object) && (Boolean) get(details(object), "MockingDetails", "isMock");
        } catch (ReflectiveOperationException | LinkageError unusable) {
            return false; // A Mockito that cannot start has made no mocks.
        }
    }

    /** Mockito is asked only once it runs, because the first question would make it attach an agent to the JVM. */
    private boolean isInUse(Object object) {
        try {
            if (!hasAttached) {
                Class.forName(DISPATCHER, false, null);
                hasAttached = true;
            }
            return true;
        } catch (ClassNotFoundException notYet) {
            return Stream.of(object.getClass().getInterfaces())
                    .anyMatch(each -> each.getName().startsWith("org.mockito."));
        }
    }

    boolean isSpy(Object mock) throws ReflectiveOperationException {
        return (Boolean) get(details(mock), "MockingDetails", "isSpy");
    }

    /** Returns a further mock of the same types. Returns the mock itself if it cannot intercept one of its steps. */
    Object standIn(Object mock, Answer answer) throws ReflectiveOperationException {
        Object creationSettings = get(details(mock), "MockingDetails", "getMockCreationSettings");
        Class<?> mocked = (Class<?>) get(creationSettings, "mock.MockCreationSettings", "getTypeToMock");
        if (mock.getClass() != mocked && Overrides.methods(mocked).anyMatch(MockitoAccess::isFinalStep)) {
            return mock;
        }
        Object settings = mockitoClass.getMethod("withSettings").invoke(null);
        Class<?> builder = type("MockSettings");
        Class<?> answers = type("stubbing.Answer");
        builder.getMethod("stubOnly").invoke(settings);
        builder.getMethod("defaultAnswer", answers)
                .invoke(
                        settings,
                        Proxy.newProxyInstance(answers.getClassLoader(), new Class<?>[] {answers}, of(answer)));
        Collection<?> extraInterfaces =
                (Collection<?>) get(creationSettings, "mock.MockCreationSettings", "getExtraInterfaces");
        if (!extraInterfaces.isEmpty()) {
            builder.getMethod("extraInterfaces", Class[].class)
                    .invoke(settings, (Object) extraInterfaces.toArray(new Class<?>[0]));
        }
        return Objects.requireNonNull(
                mockitoClass.getMethod("mock", Class.class, builder).invoke(null, mocked, settings));
    }

    private static boolean isFinalStep(Method method) {
        return Modifier.isFinal(method.getModifiers())
                && AnnotationLookup.of(method).annotation(Step.class) != null;
    }

    /** Implements Mockito's own {@code Answer}, whose only argument is the invocation. */
    private InvocationHandler of(Answer answer) {
        return (proxy, method, arguments) -> method.getDeclaringClass() == Object.class
                ? method.invoke(answer, arguments)
                : answer.to((Method) get(arguments[0], "invocation.Invocation", "getMethod"), (Object[])
                        get(arguments[0], "invocation.Invocation", "getRawArguments"));
    }

    /** Calls a method of a mock. */
    static @Nullable Object call(Object mock, Method method, @Nullable Object[] arguments) throws Throwable {
        try {
            method.setAccessible(true);
            return method.invoke(mock, arguments);
        } catch (InvocationTargetException thrown) {
            throw Objects.requireNonNull(thrown.getCause());
        }
    }

    private Object details(Object object) throws ReflectiveOperationException {
        return Objects.requireNonNull(
                mockitoClass.getMethod("mockingDetails", Object.class).invoke(null, object));
    }

    private Object get(Object owner, String type, String getter) throws ReflectiveOperationException {
        return Objects.requireNonNull(type(type).getMethod(getter).invoke(owner));
    }

    private Class<?> type(String name) throws ClassNotFoundException {
        return Class.forName("org.mockito." + name, false, mockitoClass.getClassLoader());
    }
}
