package dev.reknit.spring.internal.check;

import dev.reknit.CircuitBreaker;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.MethodGuard;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import java.lang.reflect.Modifier;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * The methods of beans that are planned at startup instead of at their first call. These are the methods with a circuit
 * breaker, so that the breaker can be listed and forced, and the methods whose settings have no effect, so that such
 * settings are reported at startup.
 */
public final class EarlyPlans {
    public static final EarlyPlans NONE = new EarlyPlans();

    private final List<Planned> methods = new ArrayList<>();

    private record Planned(MethodGuard guard, @Nullable Class<?> type) {}

    private EarlyPlans() {}

    public static EarlyPlans of(ConfigurableApplicationContext context, Set<Site> withIdleSettings) {
        EarlyPlans plans = new EarlyPlans();
        Environment trial = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        List<Class<?>> beans = new ApplicationClasses(context).ofBeans();
        for (Class<?> bean : beans) {
            // An interface is a generated client, unless a bean implements it.
            boolean client = bean.isInterface()
                    && beans.stream().noneMatch(each -> !each.isInterface() && bean.isAssignableFrom(each));
            if (client || !bean.isInterface()) {
                BeanMethods.forEach(bean, method -> {
                    if ((method.annotation(CircuitBreaker.class) != null || withIdleSettings.contains(method.site()))
                            && (client || isInEffect(method))
                            && method.refusal(bean, trial) == null) {
                        plans.add(method, bean);
                    }
                });
            }
        }
        return plans;
    }

    /**
     * Returns whether the method's policies are in effect. A breaker must not be listed if no call passes through it.
     */
    private static boolean isInEffect(GuardedMethod method) {
        return !Modifier.isAbstract(method.method().getModifiers())
                && (method.isWoven()
                        || ApplicationClasses.isByAspectJ(method.site().owner()));
    }

    private void add(GuardedMethod method, Class<?> bean) {
        methods.add(new Planned(
                MethodGuard.forPlanning(method),
                Modifier.isStatic(method.method().getModifiers()) ? null : bean));
    }

    public void planIn(Environment environment) {
        methods.forEach(each -> each.guard.plan(each.type, environment));
    }
}
