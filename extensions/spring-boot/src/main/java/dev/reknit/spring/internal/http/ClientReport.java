package dev.reknit.spring.internal.http;

import dev.reknit.runtime.Environment;
import dev.reknit.spring.SpringCode;
import dev.reknit.spring.internal.settings.HttpSettings;
import java.util.Deque;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.config.InstantiationAwareBeanPostProcessor;

/**
 * Logs, at the end of the start, the clients that have no guard or nothing to end a hang. A client has no name, so it
 * is listed under the bean whose creation has built it. Thread-safe.
 */
public final class ClientReport
        implements InstantiationAwareBeanPostProcessor, SmartInitializingSingleton, DisposableBean {
    /** The reports of the contexts that are starting, the latest first. */
    private static final Deque<ClientReport> STARTING = new ConcurrentLinkedDeque<>();

    private final ConfigurableListableBeanFactory beans;
    private final Deque<String> begun = new ConcurrentLinkedDeque<>();
    private final Queue<Built> clients = new ConcurrentLinkedQueue<>();

    private record Built(String name, LongSupplier timeoutNanos) {}

    public ClientReport(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
        STARTING.push(this);
    }

    /**
     * Records a guarded client, if a context is starting.
     *
     * @param timeoutNanos supplies its read timeout at the end of the start; 0 for none
     */
    static void built(String kind, LongSupplier timeoutNanos) {
        ClientReport report = STARTING.peek();
        if (report != null) {
            report.begun.removeIf(each -> !report.beans.isCurrentlyInCreation(each));
            String bean = report.begun.peek();
            report.clients.add(new Built(bean == null ? kind : kind + " of bean " + bean, timeoutNanos));
        }
    }

    @Override
    public @Nullable Object postProcessBeforeInstantiation(Class<?> type, String name) {
        if (STARTING.contains(this)) {
            begun.push(name);
        }
        return null;
    }

    @Override
    public void afterSingletonsInstantiated() {
        Set<String> unlimited = new TreeSet<>();
        clients.stream().filter(each -> each.timeoutNanos.getAsLong() == 0).forEach(each -> unlimited.add(each.name));
        destroy();
        if (!unlimited.isEmpty() && HttpSettings.leavesTimeoutsToClients(HttpServers.inForce())) {
            Environment.system().publish(SpringCode.SPRING_CLIENTS_WITHOUT_TIMEOUT.with(String.join(", ", unlimited)));
        }
        for (String name : beans.getSingletonNames()) {
            Object bean = beans.getSingleton(name);
            if (bean != null
                    && ClientInternals.REST_TEMPLATE.equals(bean.getClass().getName())
                    && !GuardedTemplate.wasGuarded(bean)) {
                Environment.system().publish(SpringCode.SPRING_CLIENT_NOT_GUARDED.with(name));
            }
        }
    }

    @Override
    public void destroy() {
        STARTING.remove(this);
        begun.clear();
        clients.clear();
    }
}
