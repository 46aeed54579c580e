package dev.reknit.spring.internal.check;

import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.spring.internal.advice.PolicyAdvisor;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;

/** Tries settings on the guarded methods of all beans, because only a method's policy can validate a value. */
public final class ValueCheck {
    private final Environment with = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final Environment without = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);

    private final @Nullable PolicyAdvisor advisor;

    private ValueCheck(@Nullable PolicyAdvisor advisor) {
        this.advisor = advisor;
        without.configuration().set(Compatibility.KEY, "none");
    }

    /**
     * Validates the settings without applying them.
     *
     * @return the methods for which a setting has no effect
     * @throws SettingException for the first method that is invalid with the settings but valid without them
     */
    public static Set<Site> check(List<Setting> settings, ConfigurableApplicationContext context) {
        Set<Site> idle = new HashSet<>();
        if (settings.isEmpty()) {
            return idle;
        }
        ValueCheck check =
                new ValueCheck(context.getBeanProvider(PolicyAdvisor.class).getIfUnique());
        check.with.add(event -> {
            if (event instanceof Event.PolicyWithoutEffect found) {
                idle.add(found.site());
            }
        });
        check.with
                .configuration()
                .supply(settings, context.getBeanFactory().getBeanClassLoader(), RuntimeKeys::canonical);
        for (Class<?> bean : new ApplicationClasses(context).ofBeans()) {
            BeanMethods.forEach(bean, each -> check.check(each, bean));
        }
        return idle;
    }

    private void check(GuardedMethod method, Class<?> bean) {
        SettingException wrong = method.refusal(bean, with);
        if (wrong == null) {
            checkThread(method, bean);
        } else if (method.refusal(bean, without) == null) {
            throw wrong;
        }
    }

    /** Rejects a timeout mode in the settings that would leave the attempts of a method without a transaction. */
    private void checkThread(GuardedMethod method, Class<?> bean) {
        if (advisor == null || !advisor.needsCallersThread(method.method(), bean)) {
            return;
        }
        Timeout timeout = method.configured(Timeout.class, bean, with);
        if (timeout != null && timeout.mode() != TimeoutMode.INTERRUPT) {
            String message = "timeout.mode = " + timeout.mode() + " is set for " + method.site()
                    + ", which is transactional; called on this, its attempts would have no transaction."
                    + " Write the mode in its @Timeout";
            throw new SettingException(message, new IllegalArgumentException(message));
        }
    }
}
