package dev.reknit.spring;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.ExitHook;
import dev.reknit.runtime.internal.Host;
import dev.reknit.spring.internal.check.ConfiguredNames;
import dev.reknit.spring.internal.check.EarlyPlans;
import dev.reknit.spring.internal.check.ValueCheck;
import dev.reknit.spring.internal.http.HttpServers;
import dev.reknit.spring.internal.resilience4j.ReplacedLibrary;
import dev.reknit.spring.internal.resilience4j.Resilience4jCloud;
import dev.reknit.spring.internal.resilience4j.Resilience4jSettings;
import dev.reknit.spring.internal.settings.HttpSettings;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import dev.reknit.spring.internal.settings.SpringSettings;
import dev.reknit.spring.internal.settings.StateArtifacts;
import dev.reknit.spring.internal.stores.ContextLifecycle;
import dev.reknit.spring.internal.stores.TestStores;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * Supplies the runtime with a context's settings, and with its beans as fallback handlers. It starts before the first
 * bean is created, because a durable bean needs its store at that point, and is destroyed after the last bean.
 *
 * <p>A process has one runtime. If there are several contexts, the one that was activated last applies.
 *
 * @hidden Internal; not part of the API.
 */
public final class ReknitApplication
        implements BeanFactoryPostProcessor,
                SmartInitializingSingleton,
                SmartLifecycle,
                ApplicationListener<ApplicationEvent>,
                DisposableBean {
    static final String BEAN = "reknitApplication";

    private static final String CHANGED = "org.springframework.cloud.context.environment.EnvironmentChangeEvent";

    /** The running applications; the last one applies. Also guards the settings and tests of each. */
    private static final Deque<ReknitApplication> ALIVE = new ArrayDeque<>();

    private final ConfigurableApplicationContext context;
    private final List<Environment> tests = new ArrayList<>();
    private Settings settings = new Settings(List.of(), Resilience4jCloud.DEFAULTS, List.of());
    private volatile boolean running;
    private volatile EarlyPlans plans = EarlyPlans.NONE;

    /** Null for an auxiliary context, such as Spring Cloud's bootstrap context. */
    private @Nullable ContextLifecycle lifecycle;

    /** The runtime's settings, those that select the policies of Spring Cloud's breakers, and those of HTTP clients. */
    record Settings(List<Setting> all, Resilience4jCloud cloud, List<Setting> http) {}

    ReknitApplication(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        StateArtifacts.check(context);
        TestStores testStores =
                beans.containsBean(TestStores.BEAN) ? beans.getBean(TestStores.BEAN, TestStores.class) : null;
        TestStores.recognizeSettingsIn(context.getEnvironment());
        if (testStores != null || beans.containsBeanDefinition(WeavingCheck.BEAN)) {
            lifecycle = new ContextLifecycle(context, testStores, this::activate);
        }
        takeOver(read(event -> {}));
        Host.setSettingsWithdrawn(false);
    }

    /** Reads and checks the settings again, because beans may have added properties by now. */
    @Override
    public void afterSingletonsInstantiated() {
        Settings checked = read(Environment.system()::publish);
        Set<Site> withIdleSettings = ValueCheck.check(checked.all, context);
        takeOver(checked);
        ClassLoader loader = context.getBeanFactory().getBeanClassLoader();
        ReplacedLibrary.report(
                Resilience4jSettings.compatibility(Environment.system(), loader),
                loader,
                Environment.system()::publish);
        plans = EarlyPlans.of(context, withIdleSettings);
        plans.planIn(Environment.system());
        // A test slice has only some of the beans, and perhaps no data source.
        if (context.containsBeanDefinition(WeavingCheck.BEAN)
                && context.getEnvironment()
                        .getProperty(EnableAutoConfiguration.ENABLED_OVERRIDE_PROPERTY, Boolean.class, true)) {
            ConfiguredNames names = new ConfiguredNames(checked.all, context);
            names.startStores();
            names.startLocks();
            names.reportUnusedConfigurations();
        }
    }

    private Settings read(Consumer<Event> warnings) {
        List<Setting> read = new ArrayList<>(SpringSettings.read(context));
        List<Setting> http = List.copyOf(read);
        read.removeIf(HttpSettings::isOfStarter);
        Resilience4jSettings.Imported imported = Resilience4jSettings.read(context, List.copyOf(read), warnings);
        read.addAll(imported.all());
        return new Settings(read, imported.cloud(), http);
    }

    private void takeOver(Settings next) {
        takeOver(next, false);
    }

    private void takeOver(Settings next, boolean refreshed) {
        synchronized (ALIVE) {
            Environment.system()
                    .configuration()
                    .supply(next.all, context.getBeanFactory().getBeanClassLoader(), RuntimeKeys::canonical, refreshed);
            tests.forEach(each -> each.configuration()
                    .supply(
                            next.all,
                            context.getBeanFactory().getBeanClassLoader(),
                            RuntimeKeys::canonical,
                            refreshed));
            if (lifecycle != null) {
                lifecycle.activate();
            }
            CloudGuards.reconfigure(next.cloud);
            BeanFactory beans = context.getBeanFactory();
            Environment.instancesFrom(type -> beans.getBeanProvider(type).getIfUnique());
            settings = next;
            HttpServers.reconfigure(next.http);
            ALIVE.remove(this);
            ALIVE.addLast(this);
        }
    }

    /**
     * Applies the settings of this application to the environment of a test, and also any later changes until the
     * returned binding is closed.
     */
    public Environment.Binding configure(Environment test) {
        synchronized (ALIVE) {
            tests.add(test);
            takeOver(settings);
        }
        plans.planIn(test);
        return () -> {
            synchronized (ALIVE) {
                tests.remove(test);
            }
        };
    }

    @Override
    public void onApplicationEvent(ApplicationEvent event) {
        if (event.getClass().getName().equals(CHANGED)) {
            refresh();
        }
    }

    private void refresh() {
        try {
            Settings next = read(Environment.system()::publish);
            ValueCheck.check(next.all, context);
            takeOver(next, true);
        } catch (SettingException wrong) {
            Environment.system().publish(SpringCode.SPRING_REFRESH_REJECTED.with(wrong.getMessage()));
        }
    }

    @Override
    public void start() {
        activate();
        running = true;
    }

    /** Makes the settings and stores of this context the current ones. */
    void activate() {
        synchronized (ALIVE) {
            if (ALIVE.peekLast() != this) {
                takeOver(settings);
            }
        }
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Starts before servers and listeners. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    @Override
    public void destroy() {
        if (lifecycle != null) {
            lifecycle.closed();
        }
        synchronized (ALIVE) {
            ALIVE.remove(this);
            if (ExitHook.isExiting()) {
                return; // Keep the settings, which other shutdown hooks may still need.
            }
            Environment.system().configuration().withdraw(ReknitApplication::returnToPrevious);
        }
    }

    private static void returnToPrevious() {
        ReknitApplication before = ALIVE.peekLast();
        if (before != null) {
            before.takeOver(before.settings);
        } else {
            Host.setSettingsWithdrawn(true);
            Environment.instancesFrom(type -> null);
            Environment.system().configuration().supply(List.of(), null, RuntimeKeys::canonical, false);
            CloudGuards.reconfigure(Resilience4jCloud.DEFAULTS);
            HttpServers.reconfigure(List.of());
        }
    }
}
