package dev.reknit.spring.internal.http;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.internal.SourceProbe;
import dev.reknit.spring.SpringCode;
import java.io.IOException;
import java.io.InputStream;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.net.HttpURLConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.http.client.ClientHttpRequest;
import org.springframework.util.ReflectionUtils;

/**
 * Reads what Spring's clients do not expose: their timeouts, their own retries, and the means to abort a request. It
 * also writes the fields in which the guard is out of the application's sight. A field that does not exist reads as
 * null, so an unknown client is merely interrupted.
 */
public final class ClientInternals {
    /** Apache's classic client has this socket timeout unless the application sets one. */
    private static final long APACHE_DEFAULT_NANOS = TimeUnit.MINUTES.toNanos(3);

    public static final String REST_TEMPLATE = "org.springframework.web.client.RestTemplate";

    private static final String SPRING = "org.springframework.http.client.";
    private static final String APACHE = "org.apache.hc.client5.http.impl.";

    /** The fields that have been looked up in each class, by name. Requests read some of them. */
    private static final ClassValue<Map<String, Optional<Field>>> FIELDS = new ClassValue<>() {
        @Override
        protected Map<String, Optional<Field>> computeValue(Class<?> type) {
            return new ConcurrentHashMap<>();
        }
    };

    /** The fields that all supported versions of a class have. Each is removed when its absence has been logged. */
    static final Map<String, Set<String>> EXPECTED = Stream.of(
                    "org.springframework.web.client.DefaultRestClientBuilder requestFactory interceptors",
                    "org.springframework.web.reactive.function.client.DefaultWebClientBuilder connector",
                    "org.springframework.web.reactive.function.client.DefaultWebClient filterFunctions",
                    REST_TEMPLATE + " interceptingRequestFactory",
                    SPRING + "InterceptingClientHttpRequest requestFactory interceptors",
                    SPRING + "JdkClientHttpRequestFactory readTimeout",
                    SPRING + "SimpleClientHttpRequestFactory readTimeout",
                    SPRING + "ReactorClientHttpRequestFactory httpClient readTimeout",
                    SPRING + "HttpComponentsClientHttpRequestFactory httpClient readTimeout",
                    SPRING + "HttpComponentsClientHttpRequest httpRequest",
                    SPRING + "SimpleClientHttpRequest connection",
                    SPRING + "BufferingClientHttpRequestWrapper request",
                    SPRING + "BufferingClientHttpResponseWrapper response",
                    SPRING + "SubscriberInputStream available position",
                    SPRING + "reactive.JdkClientHttpConnector readTimeout",
                    SPRING + "reactive.ReactorClientHttpConnector httpClient",
                    SPRING + "reactive.HttpComponentsClientHttpConnector client",
                    APACHE + "classic.HttpClientBuilder retryStrategy",
                    APACHE + "classic.InternalHttpClient execChain connManager defaultConfig",
                    APACHE + "classic.ExecChainElement handler next",
                    APACHE + "async.HttpAsyncClientBuilder retryStrategy",
                    APACHE + "async.InternalHttpAsyncClient execChain manager defaultConfig",
                    APACHE + "async.AsyncExecChainElement handler next",
                    APACHE + "io.PoolingHttpClientConnectionManager socketConfigResolver connectionConfigResolver",
                    APACHE + "nio.PoolingAsyncClientConnectionManager connectionConfigResolver",
                    "org.apache.hc.client5.http.config.RequestConfig responseTimeout",
                    "org.apache.hc.client5.http.config.ConnectionConfig socketTimeout",
                    "org.apache.hc.core5.http.io.SocketConfig soTimeout",
                    "reactor.netty.http.client.HttpClientConnect config",
                    "reactor.netty.http.client.HttpClientConfig responseTimeout")
            .map(each -> List.of(each.split(" ", -1)))
            .collect(Collectors.toMap(
                    each -> each.get(0), each -> new CopyOnWriteArraySet<>(each.subList(1, each.size()))));

    /** Whether to change a final field where there is another way. Java 26 warns of that. Tests clear this flag. */
    static boolean writesFinalFields = Runtime.version().feature() < 26;

    private ClientInternals() {}

    /**
     * Returns the read timeout of a request factory or connector, and warns if its client repeats requests.
     *
     * @return nanoseconds; 0 for none
     */
    static long inspect(@Nullable Object owner) {
        Object client = Objects.requireNonNullElse(
                read(owner, "httpClient"), Objects.requireNonNullElse(read(owner, "client"), ""));
        for (Object step = read(client, "execChain"); step != null; step = read(step, "next")) {
            Object handler = read(step, "handler");
            if (handler != null && handler.getClass().getName().endsWith("HttpRequestRetryExec")) {
                Environment.current()
                        .publish(SpringCode.SPRING_CLIENT_RETRIES.with(
                                client.getClass().getName()));
            }
        }
        Object pool = Objects.requireNonNullElse(
                read(client, "connManager"), Objects.requireNonNullElse(read(client, "manager"), ""));
        long ofSocket = nanos(read(resolve(pool, "socketConfigResolver"), "soTimeout"));
        return Stream.of(
                        nanos(read(owner, "readTimeout")),
                        nanos(read(read(client, "config"), "responseTimeout")),
                        nanos(read(read(client, "defaultConfig"), "responseTimeout")),
                        nanos(read(resolve(pool, "connectionConfigResolver"), "socketTimeout")),
                        ofSocket == APACHE_DEFAULT_NANOS ? 0 : ofSocket)
                .filter(each -> each > 0)
                .findFirst()
                .orElse(0L);
    }

    /** Returns the settings that Apache's pool has for every route; null if they depend on the route. */
    private static @Nullable Object resolve(Object pool, String resolver) {
        try {
            return invoke(read(pool, resolver), "resolve", new Object[] {null});
        } catch (RuntimeException needsRoute) {
            return null;
        }
    }

    private static long nanos(@Nullable Object timeout) {
        if (timeout instanceof Number millis) {
            return TimeUnit.MILLISECONDS.toNanos(millis.longValue());
        }
        Object duration = timeout instanceof Duration ? timeout : invoke(timeout, "toDuration");
        return duration instanceof Duration known ? TimeUnit.NANOSECONDS.convert(known) : 0;
    }

    /** Returns the action that closes the connection of a request whose client ignores interrupts; otherwise null. */
    static @Nullable Runnable abort(ClientHttpRequest request, ServerGuard guard) {
        if (read(request, "request") instanceof ClientHttpRequest buffered) {
            return abort(buffered, guard);
        }
        if (read(request, "connection") instanceof HttpURLConnection connection) {
            // Disconnecting ends neither a connect nor a read of the body.
            if (connection.getConnectTimeout() == 0) {
                connection.setConnectTimeout(millis(guard.timeoutNanos()));
            }
            if (connection.getReadTimeout() == 0) {
                connection.setReadTimeout(millis(guard.streamNanos()));
            }
            return connection::disconnect;
        }
        Object apache = read(request, "httpRequest");
        return apache == null ? null : () -> invoke(apache, "cancel");
    }

    /**
     * Returns the size into which the writes of an upload may be split. With Reactor Netty, Spring 6 writes on the event
     * loop instead of an executor, and deadlocks if there are too many writes.
     */
    static int chunkBytes(ClientHttpRequest request) {
        boolean reactor =
                request.getClass().getName().equals("org.springframework.http.client.ReactorClientHttpRequest");
        return reactor && read(request, "executor") == null ? Integer.MAX_VALUE : ServerGuard.CHUNK_BYTES;
    }

    static int millis(long nanos) {
        return (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    /** Reads the bytes that have arrived. Spring's stream for Reactor Netty would wait until the array is full. */
    static int readArrived(InputStream body, byte[] bytes, int offset, int length) throws IOException {
        if (length < 2 || !body.getClass().getName().equals("org.springframework.http.client.SubscriberInputStream")) {
            return body.read(bytes, offset, length);
        }
        int first = body.read(bytes, offset, 1);
        if (first > 0
                && read(body, "available") instanceof byte[] chunk
                && read(body, "position") instanceof Integer at) {
            return first + body.read(bytes, offset + 1, Math.min(length - 1, chunk.length - at));
        }
        return first;
    }

    public static @Nullable Object read(@Nullable Object owner, String name) {
        Field field = owner == null ? null : find(owner, name);
        return field == null ? null : ReflectionUtils.getField(field, owner);
    }

    /** Sets a field, and returns whether it exists and is writable. */
    static boolean write(Object owner, String name, Object value) {
        Field field = find(owner, name);
        if (field == null) {
            return false;
        }
        try {
            field.set(owner, value);
            return true;
        } catch (IllegalAccessException isFinal) {
            String type = owner.getClass().getName();
            Environment.current().publish(SpringCode.SPRING_CLIENT_UNSUPPORTED.with(type, name));
            return false;
        }
    }

    /** Returns an accessible field; null if there is none. */
    private static @Nullable Field find(Object owner, String name) {
        Map<String, Optional<Field>> known = FIELDS.get(owner.getClass());
        Optional<Field> field = known.get(name);
        if (field == null) {
            field = lookUp(owner.getClass(), name);
            known.put(name, field);
        }
        return field.orElse(null);
    }

    private static Optional<Field> lookUp(Class<?> type, String name) {
        Field field = ReflectionUtils.findField(type, name);
        Set<String> expected = field == null ? EXPECTED.get(type.getName()) : null;
        if (expected != null && expected.remove(name)) {
            Environment.current().publish(SpringCode.SPRING_CLIENT_UNSUPPORTED.with(type.getName(), name));
        }
        return Optional.ofNullable(field).filter(Field::trySetAccessible);
    }

    /** Calls the public method that has a name and the number of parameters; returns null if there is none. */
    public static @Nullable Object invoke(@Nullable Object owner, String name, @Nullable Object... arguments) {
        for (Method each :
                owner == null ? new Method[0] : visibleType(owner.getClass()).getMethods()) {
            if (each.getName().equals(name)
                    && each.getParameterCount() == arguments.length
                    && !each.isVarArgs()
                    && each.trySetAccessible()) {
                return ReflectionUtils.invokeMethod(each, owner, arguments);
            }
        }
        return null;
    }

    /** A native image has the method of a lambda only in its interface. */
    private static Class<?> visibleType(Class<?> type) {
        return SourceProbe.IN_NATIVE_IMAGE && type.isHidden() ? type.getInterfaces()[0] : type;
    }
}
