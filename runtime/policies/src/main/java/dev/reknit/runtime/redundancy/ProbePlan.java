package dev.reknit.runtime.redundancy;

import dev.reknit.Probe;
import dev.reknit.runtime.GuardedField;
import dev.reknit.runtime.Invoker;
import dev.reknit.runtime.OpenPackages;
import dev.reknit.runtime.Violation;
import dev.reknit.runtime.config.SyntheticAnnotation;
import dev.reknit.runtime.time.Nanos;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.lang.reflect.Method;
import java.net.HttpURLConnection;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The validated settings of a {@link Probe}. */
record ProbePlan(Invoker invoker, long intervalNanos, long timeoutNanos, int rise, int fall, double phi) {
    private static final List<Class<?>> RESULTS =
            List.of(boolean.class, void.class, InetSocketAddress.class, URI.class);

    /**
     * Returns the probe plan of an interface, or null if the interface has no probe.
     *
     * @param field the source of the settings; null to use the annotation as written
     * @throws IllegalArgumentException if the probe is declared incorrectly
     */
    static @Nullable ProbePlan of(MethodHandles.Lookup lookup, Class<?> type, @Nullable GuardedField field) {
        Method[] probes = Arrays.stream(type.getMethods())
                .filter(each -> each.isAnnotationPresent(Probe.class))
                .toArray(Method[]::new);
        if (probes.length == 0) {
            return null;
        }
        String place = type.getName() + "." + probes[0].getName();
        if (probes.length > 1) {
            throw new IllegalArgumentException("Probe on " + place + " and " + probes[1].getName()
                    + ": an interface can have only one probe; remove one");
        }
        Method method = probes[0];
        if (method.getParameterCount() > 0 || !RESULTS.contains(method.getReturnType())) {
            throw new IllegalArgumentException("Probe on " + place
                    + ": the method must have no parameters and return boolean, void, InetSocketAddress or URI");
        }
        try {
            Invoker invoker = Invoker.of(lookup, method);
            return of((owner, instance) -> invoker.invoke(instance[0], new Object[0]), method, field);
        } catch (IllegalAccessException denied) {
            throw new IllegalArgumentException(
                    "Probe on " + place + " cannot be called; " + OpenPackages.cure(type), denied);
        }
    }

    /** Returns the probe of an invoker that takes the field's object and an instance; null if it is disabled. */
    static @Nullable ProbePlan of(Invoker invoker, Method method, @Nullable GuardedField field) {
        Probe written = method.isAnnotationPresent(Probe.class)
                ? method.getAnnotation(Probe.class)
                : SyntheticAnnotation.of(Probe.class, Map.of());
        Probe probe = field == null ? written : field.probe(written, method);
        if (probe == null) {
            return null;
        }
        Violation.refuseAny(
                ProbeNumbers.of(probe).violations(),
                "Probe",
                method.getDeclaringClass().getName() + "." + method.getName());
        return new ProbePlan(
                invoker,
                Nanos.of(probe.interval(), probe.intervalUnit()),
                Nanos.of(probe.timeout(), probe.timeoutUnit()),
                probe.rise(),
                probe.fall(),
                probe.phi());
    }

    static boolean isResult(Class<?> boxed) {
        return RESULTS.stream().anyMatch(each -> OwnerMethod.boxed(each) == boxed);
    }

    /** Probes an instance; throws if it is not up. */
    void probe(@Nullable Object owner, Object instance) throws Throwable {
        Object result = invoker.invoke(owner, new Object[] {instance});
        int millis = (int) Math.max(1, Math.min(timeoutNanos / 1_000_000, Integer.MAX_VALUE));
        if (Boolean.FALSE.equals(result)) {
            throw new IOException("the probe returned false");
        } else if (result instanceof InetSocketAddress address) {
            connect(address, millis);
        } else if (result instanceof URI uri) {
            get(uri, millis);
        }
    }

    private static void connect(InetSocketAddress address, int millis) throws IOException {
        // Resolve the host name for each probe, because its address may have changed since the last one.
        InetSocketAddress target =
                address.isUnresolved() ? new InetSocketAddress(address.getHostString(), address.getPort()) : address;
        try (Socket socket = new Socket()) {
            socket.connect(target, millis);
        }
    }

    private static void get(URI uri, int millis) throws IOException {
        if (!(uri.toURL().openConnection() instanceof HttpURLConnection connection)) {
            throw new IOException(uri + " is not an HTTP address");
        }
        connection.setConnectTimeout(millis);
        connection.setReadTimeout(millis);
        connection.setInstanceFollowRedirects(false);
        connection.setUseCaches(false);
        try {
            int status = connection.getResponseCode();
            if (status < 200 || status > 399) {
                throw new IOException("HTTP status " + status);
            }
        } finally {
            connection.disconnect();
        }
    }
}
