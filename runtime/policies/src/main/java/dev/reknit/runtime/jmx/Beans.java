package dev.reknit.runtime.jmx;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Managed;
import dev.reknit.runtime.MethodStatus;
import dev.reknit.runtime.States;
import dev.reknit.runtime.event.ErrorStream;
import dev.reknit.runtime.event.RuntimeCode;
import dev.reknit.runtime.time.SystemTime;
import java.lang.management.ManagementFactory;
import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.management.InstanceAlreadyExistsException;
import javax.management.InstanceNotFoundException;
import javax.management.JMException;
import javax.management.MBeanServer;
import javax.management.ObjectName;
import javax.management.StandardMBean;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the beans of an environment registered with an MBean server. The beans are updated one second after a plan has
 * taken effect, on a thread of the environment's scheduler, so that no guarded call waits for the update. No
 * bean is registered while the scheduler is {@linkplain SystemTime#pause paused}.
 */
final class Beans {
    private static final long DELAY_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Environment environment;
    private final MBeanServer server;

    /** The subjects whose registration has been attempted. A subject is the object that a bean exposes. */
    private final Set<Object> known = Collections.newSetFromMap(new WeakHashMap<>());

    private final List<Registered> registered = new ArrayList<>();

    /** Whether an update is scheduled. */
    private final AtomicBoolean pending = new AtomicBoolean();

    /** A registered bean and its subject. */
    private record Registered(ObjectName name, WeakReference<Object> subject) {}

    Beans(Environment environment, MBeanServer server) {
        this.environment = environment;
        this.server = server;
    }

    /** Registers an environment's beans on the platform server. */
    static void onThePlatform(Environment environment) {
        new Beans(environment, ManagementFactory.getPlatformMBeanServer()).begin();
    }

    /** Registers the existing beans, and subscribes to changes. */
    void begin() {
        environment.onPlans(_ -> scheduleUpdate());
        environment.onStates(this::scheduleUpdate);
        update();
    }

    private void scheduleUpdate() {
        if (SystemTime.isPaused()) {
            unregisterAll();
        }
        if (!pending.getAndSet(true)) {
            SystemTime.scheduleUpkeep(environment.scheduler(), DELAY_NANOS, this::update);
        }
    }

    private synchronized void unregisterAll() {
        known.clear();
        registered.removeIf(each -> unregister(each.name));
    }

    /** Registers new beans, and unregisters those whose subjects are gone. */
    synchronized void update() {
        pending.set(false);
        if (SystemTime.isPaused()) {
            scheduleUpdate();
            return;
        }
        registerRuntime();
        unregisterGone();
        registerMethods();
        registerStates();
    }

    private void registerRuntime() {
        if (known.add(environment)) {
            StandardMBean runtimeBean = new DescribedBean(new ReknitView(environment), ReknitMXBean.class);
            register(new BeanName("Runtime", Map.of()), environment, runtimeBean, Environment.class.getClassLoader());
        }
    }

    private void unregisterGone() {
        Set<Object> current = Collections.newSetFromMap(new IdentityHashMap<>());
        current.add(environment);
        current.addAll(environment.states().methods());
        environment.states().managed().forEach(each -> current.add(each.state()));
        known.retainAll(current);
        registered.removeIf(each -> !current.contains(each.subject.get()) && unregister(each.name));
    }

    private void registerMethods() {
        for (MethodStatus each : environment.states().methods()) {
            if (known.add(each)) {
                register(
                        BeanName.ofMethod("Method", each.bean(), each.site().member()),
                        each,
                        WeakBean.of(each, MethodMXBean.class, MethodView::new),
                        each.bean().getClassLoader());
            }
        }
    }

    private void registerStates() {
        for (States.Entry<Managed> each : environment.states().managed()) {
            if (known.add(each.state())) {
                register(
                        name(each),
                        each.state(),
                        WeakBean.of(each.state(), each.state().beanInterface(), state -> state),
                        each.bean().map(Class::getClassLoader).orElse(null));
            }
        }
    }

    private static BeanName name(States.Entry<Managed> entry) {
        String type = entry.state().beanType();
        return entry.bean()
                .map(bean -> BeanName.ofMethod(type, bean, entry.name()))
                .orElseGet(() -> new BeanName(type, Map.of("name", entry.name())));
    }

    private void register(BeanName name, Object subject, StandardMBean bean, @Nullable ClassLoader loader) {
        try {
            registered.add(new Registered(register(name, bean, loader), new WeakReference<>(subject)));
        } catch (JMException | RuntimeException failure) {
            ErrorStream.print(RuntimeCode.MBEAN_REGISTRATION_FAILED.with(name, failure));
        }
    }

    /** Registers a bean under its plain name or, if that is taken, under a name that includes the class loader. */
    private ObjectName register(BeanName name, StandardMBean bean, @Nullable ClassLoader loader) throws JMException {
        try {
            return server.registerMBean(bean, name.plain()).getObjectName();
        } catch (InstanceAlreadyExistsException taken) {
            return server.registerMBean(bean, name.within(loader)).getObjectName();
        }
    }

    /** Unregisters a bean. Always returns true, for use in {@code removeIf}. */
    private boolean unregister(ObjectName name) {
        try {
            server.unregisterMBean(name);
        } catch (InstanceNotFoundException gone) {
            return true;
        } catch (JMException | RuntimeException failure) {
            ErrorStream.print(RuntimeCode.MBEAN_REMOVAL_FAILED.with(name, failure));
        }
        return true;
    }
}
