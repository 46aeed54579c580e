package dev.reknit.spring;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.store.StoreException;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import dev.reknit.workflow.RunState;
import dev.reknit.workflow.internal.Engines;
import dev.reknit.workflow.internal.engine.Registration;
import dev.reknit.workflow.internal.store.RunStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.springframework.aop.framework.AopProxyUtils;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.SmartLifecycle;

/** Serves the workflows of singleton beans while their context runs. Needs {@code reknit-workflow}. */
final class ServedWorkflows implements SmartInitializingSingleton, SmartLifecycle, DisposableBean {
    private final ConfigurableListableBeanFactory beans;
    private final List<Registration> registrations = new ArrayList<>();
    private volatile boolean running;

    ServedWorkflows(ConfigurableListableBeanFactory beans) {
        this.beans = beans;
    }

    /**
     * Registers the singleton beans that have workflows. Also creates the lazy ones, because their runs must resume
     * without a call.
     */
    @Override
    public synchronized void afterSingletonsInstantiated() {
        for (String name : beans.getBeanNamesForType(Object.class, false, false)) {
            Class<?> type = beans.containsBeanDefinition(name) ? ApplicationClasses.classOf(name, beans) : null;
            if (type != null && hasWorkflows(type)) {
                registrations.add(Engines.register(target(beans.getBean(name))));
            }
        }
    }

    private static boolean hasWorkflows(Class<?> type) {
        try {
            return ApplicationClasses.isOfApplication(type) && Engines.hasWorkflows(type);
        } catch (LinkageError missingOptionalType) {
            return false;
        }
    }

    private static Object target(Object bean) {
        Object inner = AopProxyUtils.getSingletonTarget(bean);
        return inner == null ? bean : target(inner);
    }

    @Override
    public synchronized void start() {
        if (registrations.isEmpty()) {
            afterSingletonsInstantiated();
        }
        registrations.forEach(Registration::resume);
        running = true;
    }

    @Override
    public synchronized void stop() {
        running = false;
        registrations.forEach(Registration::close);
        registrations.clear();
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /**
     * Keeps Spring 7 from restarting a cached test context's workflows while the stores of another context are current.
     */
    @Override
    public boolean isPauseable() {
        return false;
    }

    /**
     * Returns a phase between the clients that steps use (phase 0) and the schedulers and servers that call workflows.
     */
    @Override
    public int getPhase() {
        return DEFAULT_PHASE / 4;
    }

    /** Stops serving, because Spring does not call stop for a context that fails to refresh. */
    @Override
    public void destroy() {
        stop();
    }

    /** Lets the virtual time of this thread's test move the runs; null if it has none. */
    static Environment.@Nullable Binding followTest() {
        return Engines.followTest();
    }

    /** Adds the blocked runs by workflow, and the stores whose runs are paused or unreadable. */
    static void addHealth(Map<String, Object> details) {
        Map<String, Long> blocked = new TreeMap<>();
        Map<String, String> stores = new TreeMap<>();
        Engines.stores().forEach((name, store) -> {
            try {
                for (RunStore.Count each : store.counts()) {
                    if (each.state() == RunState.BLOCKED) {
                        blocked.merge(each.name(), each.runs(), Long::sum);
                    }
                }
                stores.put(Disclosure.store(name), store.isPaused() ? "paused" : "active");
            } catch (StoreException unavailable) {
                stores.put(Disclosure.store(name), "unavailable");
            }
        });
        if (!stores.isEmpty()) {
            details.put("blockedRuns", blocked);
            details.put("workflowStores", stores);
        }
    }
}
