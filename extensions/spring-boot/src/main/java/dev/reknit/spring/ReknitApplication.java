package dev.reknit.spring;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.beans.factory.config.BeanFactoryPostProcessor;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;

/**
 * What an application context gives the runtime while it lives: its settings, and its beans as handlers of fallbacks.
 * It begins before any bean is made, since a durable one needs its store then.
 *
 * <p>The runtime is one for the process. Of several contexts, the one that started last counts; when that is closed, the
 * one before it. Spring's tests start a cached context again when they return to it.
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

    /** The one that counts is the last. Guards itself, and the settings and tests of each. */
    private static final Deque<ReknitApplication> ALIVE = new ArrayDeque<>();

    private final ConfigurableApplicationContext context;
    private final List<Environment> tests = new ArrayList<>();
    private List<Setting> settings = List.of();
    private volatile boolean running;

    ReknitApplication(ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public void postProcessBeanFactory(ConfigurableListableBeanFactory beans) {
        takeOver(read());
    }

    /** Beans may have added properties by now. */
    @Override
    public void afterSingletonsInstantiated() {
        takeOver(checked());
    }

    private List<Setting> checked() {
        List<Setting> read = read();
        ValueCheck.check(read, context);
        return read;
    }

    private List<Setting> read() {
        return SpringSettings.read(context.getEnvironment(), context.getClassLoader());
    }

    private void takeOver(List<Setting> next) {
        synchronized (ALIVE) {
            Environment.system().configuration().supply(next, context.getClassLoader());
            tests.forEach(each -> each.configuration().supply(next, context.getClassLoader()));
            BeanFactory beans = context.getBeanFactory();
            Environment.instancesFrom(type -> beans.getBeanProvider(type).getIfUnique());
            settings = next;
            ALIVE.remove(this);
            ALIVE.addLast(this);
        }
    }

    /** Gives the environment of a test the settings of this application, and their changes until the result is closed. */
    public Environment.Binding configure(Environment test) {
        synchronized (ALIVE) {
            tests.add(test);
            takeOver(settings);
        }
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
            takeOver(checked());
        } catch (SettingException wrong) {
            Environment.system().publish(SpringCode.SPRING_REFRESH_REJECTED.with(wrong.getMessage()));
        }
    }

    @Override
    public void start() {
        synchronized (ALIVE) {
            takeOver(settings);
        }
        running = true;
    }

    @Override
    public void stop() {
        running = false;
    }

    @Override
    public boolean isRunning() {
        return running;
    }

    /** Before servers and listeners. */
    @Override
    public int getPhase() {
        return Integer.MIN_VALUE;
    }

    /** Whether no other application lives in the process; Spring Cloud's bootstrap context is a part of this one. */
    boolean isAlone() {
        synchronized (ALIVE) {
            return ALIVE.stream().allMatch(each -> each == this || !each.context.containsLocalBean(StoreClosing.BEAN));
        }
    }

    @Override
    public void destroy() {
        synchronized (ALIVE) {
            boolean counted = ALIVE.peekLast() == this;
            ALIVE.remove(this);
            if (!counted || isProcessEnding()) {
                return;
            }
            ReknitApplication before = ALIVE.peekLast();
            if (before != null) {
                before.takeOver(before.settings);
            } else {
                Environment.instancesFrom(type -> null);
                Environment.system().configuration().supply(List.of(), null);
            }
        }
    }

    /** Then all stays as it is, for the other shutdown hooks. */
    static boolean isProcessEnding() {
        try {
            Runtime.getRuntime().removeShutdownHook(new Thread(() -> {}));
            return false;
        } catch (IllegalStateException ending) {
            return true;
        }
    }
}
