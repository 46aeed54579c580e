package dev.reknit.runtime.search;

import dev.reknit.runtime.client.Getter;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Determines whether a failed connection was the first connection of a call, so that no request was sent. It may not be
 * the first if the client follows redirects, or reconnects after the server has read the request.
 *
 * <p>The stack traces show which libraries lie between the application and the socket. Each library must be known to
 * open no additional connection. {@code HttpURLConnection} shows a second connection in its frames. The JDK's
 * {@code HttpClient} and OkHttp do not, so the client is looked up in the fields that the call can reach, and its
 * settings are read. The nearest clients decide; if no client is found, nothing is proven. The same search shows
 * whether a response may have followed a redirect.
 */
final class FirstConnection {
    /** The packages that forward each request only once. */
    private static final Pattern SINGLE_REQUEST_PACKAGES =
            Pattern.compile("(java|javax|jdk|sun|com\\.sun|kotlin|kotlinx|reactor\\.core|"
                    + "reactor\\.adapter|dev\\.reknit|org\\.aspectj|okhttp3|okio|retrofit2|"
                    + "org\\.springframework\\.(web|http|aop|cglib|util))\\..*");

    /** The methods behind {@code HttpURLConnection} whose frames show that a connection may not be the first. */
    private static final Pattern SECOND_CONNECTION =
            Pattern.compile("followRedirect0?|parseHTTP(Header)?|writeRequests");

    private static final Getter OK_RECONNECTS = Getter.of("retryOnConnectionFailure", "okhttp3.OkHttpClient");

    /**
     * The maximum depth of the search for clients. It suffices to get from the proxy of an HTTP interface through its
     * adapter and client to their request factories.
     */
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
    private final List<Object> toVisit = new ArrayList<>();

    private FirstConnection() {}

    /**
     * Returns whether no request can have preceded a failure to connect.
     *
     * @param chain the failure and its causes
     * @param callers classes of the application that made the call
     * @param self the object or pool member that was called; null for a static method
     */
    static boolean isProven(
            List<Throwable> chain,
            List<Class<?>> callers,
            ReachedCode code,
            @Nullable Object self,
            @Nullable Object[] arguments) {
        List<StackTraceElement> frames = libraryFrames(chain, callers);
        if (chain.stream().allMatch(each -> each.getStackTrace().length == 0)
                || !frames.stream().allMatch(FirstConnection::connectsOnce)) {
            return false;
        }
        try {
            return clientsConnectOnce(frames, "jdk.internal.net.http.", Redirects.JDK, code, self, arguments)
                    && clientsConnectOnce(frames, "okhttp3.", Redirects.OKHTTP, code, self, arguments);
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unknown) {
            return false;
        }
    }

    /**
     * Returns whether a call can reach at least one client, and none of the reachable clients follows redirects. A
     * response does not show which client has received it, so all clients count.
     *
     * @param self the object or pool member that was called; null for a static method
     */
    static boolean followsNoRedirects(ReachedCode code, @Nullable Object self, @Nullable Object[] arguments) {
        try {
            return !code.configuresClient() && from(code, self, arguments).noneRedirects();
        } catch (ReflectiveOperationException | RuntimeException | LinkageError unknown) {
            return false;
        }
    }

    /** Returns the frames of each exception from its origin up to the first frame of the application. */
    private static List<StackTraceElement> libraryFrames(List<Throwable> chain, List<Class<?>> callers) {
        List<ApplicationPackages> application =
                callers.stream().map(ApplicationPackages::of).toList();
        return chain.stream()
                .flatMap(each -> Stream.of(each.getStackTrace())
                        .takeWhile(frame -> application.stream().noneMatch(one -> one.contain(frame.getClassName()))))
                .toList();
    }

    private static boolean connectsOnce(StackTraceElement frame) {
        return SINGLE_REQUEST_PACKAGES.matcher(frame.getClassName()).matches()
                && !(frame.getClassName().startsWith("sun.net.www.")
                        && SECOND_CONNECTION.matcher(frame.getMethodName()).matches());
    }

    /** Checks the settings of a library's clients, if the stack frames show that library. */
    private static boolean clientsConnectOnce(
            List<StackTraceElement> frames,
            String library,
            Getter redirects,
            ReachedCode code,
            @Nullable Object self,
            @Nullable Object[] arguments)
            throws IllegalAccessException {
        if (frames.stream().noneMatch(each -> each.getClassName().startsWith(library))) {
            return true;
        }
        return !code.configuresClient() && from(code, self, arguments).nearestConnectOnce(redirects);
    }

    /** Starts a search at the receiver, the arguments, and the static fields that the code reads. */
    private static FirstConnection from(ReachedCode code, @Nullable Object self, @Nullable Object[] arguments)
            throws IllegalAccessException {
        FirstConnection search = new FirstConnection();
        for (Field each : code.staticFields()) {
            search.add(each.get(null));
        }
        search.add(self);
        Stream.of(arguments).forEach(search::add);
        return search;
    }

    private boolean noneRedirects() throws ReflectiveOperationException {
        boolean found = false;
        // The list of objects to visit grows during this loop, up to MAX_OBJECTS.
        for (int i = 0; i < toVisit.size(); i++) {
            Boolean follows = Redirects.areFollowedBy(toVisit.get(i));
            if (follows == null) {
                addReferencedObjects(toVisit.get(i));
            } else if (follows) {
                return false;
            } else {
                found = true;
            }
        }
        return found;
    }

    /** Returns whether a client is found, and the nearest ones neither follow redirects nor reconnect. */
    private boolean nearestConnectOnce(Getter redirects) throws IllegalAccessException {
        boolean found = false;
        // Stop at the nearest level that has a client. Static fields, arguments and their fields all count as equally
        // near, so the first two levels are always searched.
        for (int depth = 0; depth < MAX_DEPTH && !(found && depth > 1); depth++) {
            List<Object> level = List.copyOf(toVisit);
            toVisit.clear();
            for (Object each : level) {
                Object follows = redirects.read(each);
                if (follows == null) {
                    addReferencedObjects(each);
                } else if (follows.toString().matches("NEVER|false")
                        && !Boolean.TRUE.equals(OK_RECONNECTS.read(each))) {
                    found = true;
                } else {
                    return false;
                }
            }
        }
        return found;
    }

    private void addReferencedObjects(Object object) throws IllegalAccessException {
        // Read only the JDK's collections, because those of libraries may load their elements lazily.
        boolean ofJdk = object.getClass().getClassLoader() == null;
        if (Proxy.isProxyClass(object.getClass())) {
            add(Proxy.getInvocationHandler(object));
        } else if (object instanceof Object[] array) {
            Stream.of(array).limit(MAX_ELEMENTS).forEach(this::add);
        } else if (ofJdk && object instanceof List<?> list && (list instanceof ArrayList || isImmutable(list))) {
            list.stream().limit(MAX_ELEMENTS).forEach(this::add);
        } else if (ofJdk && object instanceof HashMap<?, ?> map) {
            map.values().stream().limit(MAX_ELEMENTS).forEach(this::add);
        } else {
            if (object.getClass().isHidden()) {
                // A lambda uses the static fields of its class without capturing them.
                addFields(object.getClass().getNestHost(), null);
            }
            addFields(object.getClass(), object);
        }
    }

    private static boolean isImmutable(List<?> list) {
        return list.getClass().getName().startsWith("java.util.ImmutableCollections");
    }

    /** Adds the values of an object's fields, or of the static fields if {@code object} is null. */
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
            toVisit.add(object);
        }
    }

    /**
     * Returns whether a type is infrastructure that the search skips, because every object in the process is reachable
     * from it.
     */
    private static boolean isInfrastructure(Class<?> type) {
        return type.getName()
                .matches(
                        "dev\\.reknit\\.runtime\\..*|.*(ClassLoader|BeanFactory|ApplicationContext|Registry|Log|Logger)");
    }
}
