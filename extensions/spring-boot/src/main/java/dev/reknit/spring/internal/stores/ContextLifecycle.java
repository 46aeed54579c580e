package dev.reknit.spring.internal.stores;

import dev.reknit.Checkpointed;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Reknit;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.Host;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.spring.internal.settings.StateArtifacts;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.beans.factory.support.DefaultSingletonBeanRegistry;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;
import org.springframework.core.SmartClassLoader;
import org.springframework.core.annotation.MergedAnnotations;
import org.springframework.util.ClassUtils;

/**
 * Ties retries, stores and locks to a context. On close, retries stop first; then Spring destroys the beans; then
 * {@link Reknit#shutdown()} runs; the data sources close last, because stores and locks may use them.
 *
 * <p>Applications in one JVM share their stores, and the last application to close also closes the stores. A test
 * context has its own stores.
 */
public final class ContextLifecycle implements BeanPostProcessor, ApplicationListener<ContextClosedEvent>, Ordered {
    public static final boolean HAS_JDBC =
            ClassUtils.isPresent("dev.reknit.jdbc.DataSources", ContextLifecycle.class.getClassLoader());
    public static final boolean HAS_WORKFLOWS =
            ClassUtils.isPresent("dev.reknit.workflow.Workflows", ContextLifecycle.class.getClassLoader());

    private static final String SHUTDOWN = "reknitShutdown";
    private static final List<ContextLifecycle> OPEN = new CopyOnWriteArrayList<>();

    private final ConfigurableApplicationContext context;
    private final ConfigurableListableBeanFactory beans;
    private final @Nullable TestStores test;
    private final Runnable activateSettings;
    private final Host host = Host.open();

    /** False if other code opened a store before the application started, and so may still use it afterwards. */
    private final boolean ownsStores;

    public ContextLifecycle(
            ConfigurableApplicationContext context, @Nullable TestStores test, Runnable activateSettings) {
        this.activateSettings = activateSettings;
        this.context = context;
        this.beans = context.getBeanFactory();
        this.test = test;
        SystemTime.resume(); // In a WAR, closing the previous context has paused the runtime.
        activate();
        ownsStores = !StateArtifacts.HAS_STORES
                || Stores.of(Environment.system()).open().isEmpty()
                || OPEN.stream().anyMatch(each -> each.test == test && each.ownsStores);
        OPEN.add(this);
        beans.addBeanPostProcessor(this);
        context.addApplicationListener(this);
        // Spring destroys beans in reverse order of registration, and a bean keeps the position that was reserved for
        // its name.
        DefaultSingletonBeanRegistry singletons = (DefaultSingletonBeanRegistry) beans;
        for (String each : beans.getBeanNamesForType(DataSource.class, false, false)) {
            if (!beans.containsSingleton(each)) {
                singletons.registerDisposableBean(each, () -> {});
            }
        }
        singletons.registerDisposableBean(SHUTDOWN, this::shutdown);
    }

    /** Makes this context's stores and locks the current ones. */
    public void activate() {
        TestStores.activate(test);
        if (HAS_JDBC) {
            ContextDataSources.resolveIn(beans);
        }
    }

    /** Preserves the shutdown order even if a data source closes early, together with a bean that it depends on. */
    @Override
    public Object postProcessBeforeInitialization(Object bean, String name) {
        if (bean instanceof DataSource) {
            beans.registerDependentBean(name, SHUTDOWN);
        } else if (MergedAnnotations.from(bean.getClass(), MergedAnnotations.SearchStrategy.SUPERCLASS)
                .isPresent(Checkpointed.class)) {
            beans.registerDependentBean(SHUTDOWN, name);
            new DurableFields(beans).examine(bean);
        }
        return postProcessAfterInitialization(bean, name);
    }

    /** Passes singleton beans to the host. This callback also receives the products of factory beans. */
    @Override
    public Object postProcessAfterInitialization(Object bean, String name) {
        if (beans.containsBeanDefinition(name)
                && beans.getMergedBeanDefinition(name).isSingleton()) {
            host.manage(bean);
        }
        return bean;
    }

    @Override
    public void onApplicationEvent(ContextClosedEvent event) {
        if (event.getApplicationContext() == context) {
            host.closing();
            if (test != null) {
                activateSettings.run();
            }
        }
    }

    /** Returns the highest precedence, so that this listener runs before listeners that wait for running calls. */
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    /** Runs after all other beans have been destroyed. */
    public void closed() {
        try {
            shutdown(); // The last beans may have reopened a store.
        } finally {
            boolean last = isLast();
            OPEN.remove(this);
            host.closed();
            if (last && HAS_JDBC) {
                ContextDataSources.resolveIn(null);
            }
            if (last && test != null) {
                test.close();
            }
        }
        // Ask the bean factory for the class loader, because the context would return that of the closing thread.
        // DevTools loads the application with a SmartClassLoader, and replaces that loader on each restart.
        ClassLoader loader = beans.getBeanClassLoader();
        if (OPEN.isEmpty()
                && ownsStores
                && loader instanceof SmartClassLoader
                && loader != Host.class.getClassLoader()) {
            Environment.system().unload(loader);
        }
    }

    private void shutdown() {
        if (isLast() && (ownsStores || ExitHook.isExiting())) {
            activate();
            Reknit.shutdown(Environment.system());
        }
    }

    private boolean isLast() {
        return OPEN.stream().allMatch(each -> each == this || each.test != test);
    }
}
