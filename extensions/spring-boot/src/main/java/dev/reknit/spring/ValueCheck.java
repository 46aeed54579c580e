package dev.reknit.spring;

import dev.reknit.runtime.Declared;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.GuardedMethod;
import dev.reknit.runtime.config.Overrides.Overridden;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.time.SystemTime;
import java.lang.reflect.Method;
import java.util.List;
import java.util.Optional;
import org.springframework.beans.BeansException;
import org.springframework.context.ConfigurableApplicationContext;

/** Tries settings on the guarded methods of all beans, because only a method's policy can validate a value. */
final class ValueCheck {
    private final Environment with = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
    private final Environment without = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);

    private ValueCheck() {}

    /**
     * Validates the settings without applying them, and reports the explicit values that {@code reknit.defaults} replaces.
     *
     * @throws SettingException for the first method that rejects them, and is valid without them
     */
    static void check(List<Setting> settings, ConfigurableApplicationContext context) {
        if (settings.isEmpty()) {
            return;
        }
        ValueCheck check = new ValueCheck();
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
    }

    private static boolean isDeprecated(Setting setting) {
        return setting.origin().startsWith("reknit.defaults.");
    }

    private void check(Class<?> bean, boolean strict) {
        for (Class<?> owner = bean;
                owner != null && WeavingCheck.isOfApplication(owner);
                owner = owner.getSuperclass()) {
            try {
                for (Method each : owner.isInterface() ? owner.getMethods() : owner.getDeclaredMethods()) {
                    if (!each.isSynthetic()
                            && !each.getName().startsWith(GuardedMethod.BODY_PREFIX)
                            && Declared.of(each, owner).hasPolicies()) {
                        check(GuardedInvocation.find(owner, each), bean, strict);
                    }
                }
            } catch (LinkageError | IllegalStateException | BeansException cannotBeLookedAt) {
                // Such as a handler that lives in a request. The first call logs any problem.
            }
        }
    }

    private void check(GuardedMethod method, Class<?> bean, boolean strict) {
        SettingException wrong = method.refusal(bean, with);
        if (strict && wrong != null && method.refusal(bean, without) == null) {
            throw wrong;
        }
        if (wrong == null) {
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
}
