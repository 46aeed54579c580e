package dev.reknit.spring.internal.check;

import dev.reknit.Timeout;
import dev.reknit.TimeoutMode;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.config.Overrides.Overridden;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.event.Site;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.spring.SpringCode;
import dev.reknit.spring.internal.advice.PolicyAdvisor;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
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
     * Validates the settings without applying them, and reports the explicit values that {@code reknit.defaults}
     * replaces.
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
        Optional<Setting> deprecated =
                settings.stream().filter(ValueCheck::isDeprecated).findFirst();
        deprecated.ifPresent(
                each -> Environment.system().publish(SpringCode.SPRING_DEFAULTS_DEPRECATED.with(each.origin())));
        ApplicationClasses classes = new ApplicationClasses(context);
        List<Class<?>> beans = classes.ofBeans();
        beans.forEach(each -> check.check(each, true));
        if (deprecated.isPresent()) {
            classes.scanned().stream().filter(each -> !beans.contains(each)).forEach(each -> check.check(each, false));
        }
        return idle;
    }

    private static boolean isDeprecated(Setting setting) {
        return setting.origin().startsWith("reknit.defaults.");
    }

    private void check(Class<?> bean, boolean strict) {
        BeanMethods.forEach(bean, each -> check(each, bean, strict));
    }

    private void check(GuardedMethod method, Class<?> bean, boolean strict) {
        SettingException wrong = method.refusal(bean, with);
        if (strict && wrong != null && method.refusal(bean, without) == null) {
            throw wrong;
        }
        if (wrong == null) {
            checkThread(method, bean);
            for (Overridden each : method.overridden(bean, with)) {
                if (isDeprecated(each.by())) {
                    Environment.system()
                            .publish(SpringCode.SPRING_VALUE_OVERRIDDEN.with(
                                    method.site(),
                                    each.attribute(),
                                    each.written(),
                                    each.by().value(),
                                    each.by().origin()));
                }
            }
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
