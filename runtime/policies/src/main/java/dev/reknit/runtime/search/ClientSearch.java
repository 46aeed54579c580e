package dev.reknit.runtime.search;

import dev.reknit.runtime.client.Getter;
import dev.reknit.runtime.internal.NativeImage;
import dev.reknit.runtime.internal.SourceProbe;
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
 * A breadth-first search for the HTTP clients that a call can reach through fields, arrays and collections. It reads
 * whether they follow redirects or reconnect. The search is bounded, and an instance answers one question.
 */
final class ClientSearch {
    private static final Getter OK_RECONNECTS = Getter.of("retryOnConnectionFailure", "okhttp3.OkHttpClient");

    /**
     * The maximum depth of the search for clients. It suffices to get from the proxy of an HTTP interface through its
     * adapter and client to their request factories.
     */
    private static final int MAX_DEPTH = 20;

    private static final int MAX_OBJECTS = 2_000;

    /** The maximum number of elements that are read from one array or collection. */
    private static final int MAX_ELEMENTS = 16;

    /** The declared fields of a class that the search follows. */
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

    /** Whether a native image has hidden the fields of an object, which may lead to any client. */
    private boolean isIncomplete;

    private ClientSearch() {}

    /** Starts a search at the receiver, the arguments, and the static fields that the code reads. */
    static ClientSearch from(ReachedCode code, @Nullable Object self, @Nullable Object[] arguments)
            throws IllegalAccessException {
        ClientSearch search = new ClientSearch();
        for (Field each : code.staticFields()) {
            search.add(each.get(null));
        }
        search.add(self);
        Stream.of(arguments).forEach(search::add);
        return search;
    }

    /** Returns whether a client is found, and none of those found follows redirects. */
    boolean noneRedirects() throws ReflectiveOperationException {
        boolean found = false;
        // The list of objects to visit grows during this loop, up to MAX_OBJECTS.
        for (int i = 0; i < toVisit.size(); i++) {
            Boolean follows = Redirects.areFollowedBy(toVisit.get(i));
            if (follows == null) { // not a client
                addReferencedObjects(toVisit.get(i));
            } else if (follows) {
                return false;
            } else {
                found = true;
            }
        }
        return found && !isIncomplete;
    }

    /**
     * Returns whether a client of one library is found, and the nearest ones neither follow redirects nor reconnect.
     *
     * @param redirects reads the redirect setting of that library's clients, and null from any other object
     */
    boolean nearestConnectOnce(Getter redirects) throws IllegalAccessException {
        boolean found = false;
        for (int depth = 0; depth < MAX_DEPTH; depth++) {
            // Stop at the nearest level that has a client. Static fields, arguments and their fields all count as
            // equally near, so the first two levels are always searched.
            if (found && depth > 1) {
                break;
            }
            if (isIncomplete) {
                return false;
            }
            List<Object> level = List.copyOf(toVisit);
            toVisit.clear();
            for (Object each : level) {
                Object redirectSetting = redirects.read(each);
                if (redirectSetting == null) {
                    addReferencedObjects(each);
                } else if (connectsOnce(each, redirectSetting)) {
                    found = true;
                } else {
                    return false;
                }
            }
        }
        return found;
    }

    private static boolean connectsOnce(Object client, Object redirectSetting) {
        return redirectSetting.toString().matches("NEVER|false") && !Boolean.TRUE.equals(OK_RECONNECTS.read(client));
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
            isIncomplete |= SourceProbe.IN_NATIVE_IMAGE && NativeImage.hidesFields(object.getClass());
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
