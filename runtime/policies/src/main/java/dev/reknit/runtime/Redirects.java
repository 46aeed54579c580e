package dev.reknit.runtime;

import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds out whether a failed connection may have followed a redirect, and so a request that was executed.
 *
 * <p>{@code HttpURLConnection} shows that in the stack trace. The exceptions of the JDK's {@code HttpClient} show
 * nothing, so the client is looked up in the fields of the call's objects and asked. The nearest clients decide. If there
 * is none, the JDK's default applies, which is not to follow redirects.
 */
final class Redirects {
    private static final String CLIENT = "java.net.http.HttpClient";

    /** Enough for the proxy of an HTTP interface, its adapter, its client and their request factories. */
    private static final int MAX_DEPTH = 20;

    private static final int MAX_OBJECTS = 2_000;
    private static final int MAX_ELEMENTS = 16;

    private static final ClassValue<List<Field>> FIELDS = new ClassValue<>() {
        @Override
        protected List<Field> computeValue(Class<?> type) {
            try {
                return Stream.of(type.getDeclaredFields())
                        .filter(each -> !each.getType().isPrimitive() && !isInfrastructure(each.getType()))
                        .filter(Field::trySetAccessible)
                        .toList();
            } catch (LinkageError optionalDependency) {
                return List.of();
            }
        }
    };

    private final Set<Object> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    private final List<Object> next = new ArrayList<>();

    private Redirects() {}

    /** @param roots the objects of the call, and arrays of them; a class stands for its static fields */
    static boolean mayPrecede(List<Throwable> chain, @Nullable Object... roots) {
        boolean ofHttpClient = false;
        for (Throwable failure : chain) {
            for (StackTraceElement frame : failure.getStackTrace()) {
                if (frame.getMethodName().equals("followRedirect")
                        && frame.getClassName().endsWith("HttpURLConnection")) {
                    return true;
                }
                ofHttpClient |= frame.getClassName().startsWith("jdk.internal.net.http.");
            }
        }
        try {
            return ofHttpClient && new Redirects().areFollowed(roots);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unknown) {
            return true;
        }
    }

    private boolean areFollowed(@Nullable Object[] roots) throws ReflectiveOperationException {
        for (Object each : roots) {
            if (each instanceof Class<?> type) {
                addStatics(type);
            } else if (each instanceof Object[] arguments) {
                Stream.of(arguments).forEach(this::add);
            } else if (each != null) {
                addStatics(each.getClass());
                add(each);
            }
        }
        boolean found = false;
        // Static fields, arguments and their fields all count as nearest.
        for (int depth = 0; depth < MAX_DEPTH && !(found && depth > 1); depth++) {
            List<Object> level = List.copyOf(next);
            next.clear();
            for (Object each : level) {
                Class<?> base = each.getClass().getSuperclass();
                if (base == null || !base.getName().equals(CLIENT)) {
                    addParts(each);
                } else if ("NEVER"
                        .equals(String.valueOf(base.getMethod("followRedirects").invoke(each)))) {
                    found = true;
                } else {
                    return true;
                }
            }
        }
        return false;
    }

    private void addStatics(Class<?> type) throws IllegalAccessException {
        addFields(type, null);
        addFields(type.getNestHost(), null);
    }

    private void addParts(Object object) throws IllegalAccessException {
        // The collections of libraries may load their elements lazily.
        boolean ofJdk = object.getClass().getClassLoader() == null;
        if (Proxy.isProxyClass(object.getClass())) {
            add(Proxy.getInvocationHandler(object));
        } else if (object instanceof Object[] array) {
            Stream.of(array).limit(MAX_ELEMENTS).forEach(this::add);
        } else if (ofJdk && object instanceof ArrayList<?> list) {
            list.stream().limit(MAX_ELEMENTS).forEach(this::add);
        } else if (ofJdk && object instanceof HashMap<?, ?> map) {
            map.values().stream().limit(MAX_ELEMENTS).forEach(this::add);
        } else {
            if (object.getClass().isHidden()) {
                addStatics(object.getClass()); // A lambda uses those of its class without capturing them.
            }
            addFields(object.getClass(), object);
        }
    }

    private void addFields(Class<?> of, @Nullable Object object) throws IllegalAccessException {
        for (Class<?> type = of; type != null && type.getClassLoader() != null; type = type.getSuperclass()) {
            for (Field each : FIELDS.get(type)) {
                if (Modifier.isStatic(each.getModifiers()) == (object == null)) {
                    add(each.get(object));
                }
            }
        }
    }

    private void add(@Nullable Object object) {
        if (object != null && !(object instanceof String) && seen.size() < MAX_OBJECTS && seen.add(object)) {
            next.add(object);
        }
    }

    /** These types lead to everything in the process. */
    private static boolean isInfrastructure(Class<?> type) {
        return type.getName()
                .matches(
                        "dev\\.reknit\\.runtime\\..*|.*(ClassLoader|BeanFactory|ApplicationContext|Registry|Log|Logger)");
    }
}
