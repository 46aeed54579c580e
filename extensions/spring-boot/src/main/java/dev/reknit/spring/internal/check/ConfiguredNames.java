package dev.reknit.spring.internal.check;

import dev.reknit.Checkpointed;
import dev.reknit.Configured;
import dev.reknit.LeaderOnly;
import dev.reknit.Locked;
import dev.reknit.runtime.AnnotationLookup;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Defaults;
import dev.reknit.runtime.config.Key;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingValidation;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.StoreSettings;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.spring.SpringCode;
import dev.reknit.spring.internal.settings.ApplicationClasses;
import dev.reknit.spring.internal.settings.HttpSettings;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.lang.annotation.Annotation;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.annotation.AnnotationUtils;

/** Matches the names of configured stores and configurations with those that the application's code uses. */
public final class ConfiguredNames {
    private static final Pattern STORE = Pattern.compile("reknit\\.store\\.(.+?)(\\.(backup|ship|workflows))?\\.[^.]+");
    private static final Pattern CONFIG = Pattern.compile(Defaults.CONFIGS + "([^/]+)/.*");

    private final List<Setting> settings;
    private final ApplicationClasses classes;
    private final @Nullable ClassLoader loader;

    public ConfiguredNames(List<Setting> settings, ConfigurableApplicationContext context) {
        this.settings = settings;
        classes = new ApplicationClasses(context);
        loader = context.getBeanFactory().getBeanClassLoader();
    }

    /**
     * Opens the configured stores, so that a bad location fails the start and a cluster member votes before it has
     * objects. Reports a configured store that the code does not use, because its name is probably misspelt.
     */
    public void startStores() {
        names(STORE).forEach((name, setting) -> {
            Stores stores = Stores.of(Environment.system());
            Optional<String> used = Stream.concat(Stream.of(Stores.DEFAULT), stores.open().keySet().stream())
                    .filter(each -> RuntimeKeys.uniform(each).equals(RuntimeKeys.uniform(name)))
                    .findFirst()
                    .or(() -> classes.find(name, ConfiguredNames::storeOf));
            if (used.isPresent()
                    || !stores.settings(name, loader).text("members", "").isEmpty()) {
                start(used.orElse(name));
            } else {
                Environment.system().publish(SpringCode.SPRING_NAME_UNUSED.with("store", name, setting.origin()));
            }
        });
    }

    private void start(String name) {
        Stores stores = Stores.of(Environment.system());
        StoreSettings store = stores.settings(name, loader);
        // Without a location, the application may be going to bind a store of its own.
        boolean located = !store.text("type", store.text("folder", "")).isEmpty();
        if (located && stores.replicated(name, loader) == null && stores.shared(name, loader) == null) {
            stores.named(name, loader);
        }
    }

    /** Opens the lock store if a bean needs one, so that a missing or wrong setting fails the start. */
    public void startLocks() {
        List<Class<?>> locking = new ArrayList<>();
        Environment trial = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        trial.configuration().supply(settings, loader, RuntimeKeys::canonical);
        for (Class<?> bean : classes.ofBeans()) {
            BeanMethods.forEach(bean, method -> {
                if (Stream.of(Locked.class, LeaderOnly.class)
                        .anyMatch(each ->
                                method.annotation(each) != null && method.configured(each, bean, trial) != null)) {
                    locking.add(bean);
                }
            });
        }
        if (!locking.isEmpty()) {
            LeaseRegistry.of(Environment.system()).prepare(locking.get(0).getClassLoader());
        }
    }

    public void reportUnusedConfigurations() {
        names(CONFIG).forEach((name, setting) -> {
            boolean selected = settings.stream()
                    .anyMatch(each -> each.key().endsWith("/" + Key.CONFIGURATION)
                            && RuntimeKeys.uniform(each.value()).equals(RuntimeKeys.uniform(name)));
            if (!selected
                    && !setting.key().startsWith(HttpSettings.PREFIX)
                    && !isSelectedByPolicies(name)
                    && classes.find(name, ConfiguredNames::configurationsOf).isEmpty()) {
                Environment.system()
                        .publish(SpringCode.SPRING_NAME_UNUSED.with("configuration", name, setting.origin()));
            }
        });
    }

    /** Returns whether each policy that has settings in a configuration selects them somewhere by its own name. */
    private boolean isSelectedByPolicies(String name) {
        String prefix = RuntimeKeys.canonical(Defaults.CONFIGS + name + "/");
        return settings.stream()
                        .anyMatch(each -> each.key().equals(Compatibility.KEY)
                                && SettingValidation.compatibility(each) != Compatibility.NONE)
                && settings.stream()
                        .filter(each -> RuntimeKeys.canonical(each.key()).startsWith(prefix))
                        .map(each -> each.key().split("/", -1))
                        .map(parts -> parts.length > 4 ? parts[3] : "")
                        .distinct()
                        .allMatch(policy -> classes.find(name, type -> namesOf(type, policy))
                                .isPresent());
    }

    /** Returns the names that a class gives to a policy, or to any policy if that is empty. */
    private static Stream<String> namesOf(Class<?> type, String policy) {
        return Environment.system().configuration().policies().all().values().stream()
                .filter(each -> policy.isEmpty() || each.getSimpleName().equals(policy))
                .flatMap(each -> ApplicationClasses.methods(type)
                        .<Annotation>flatMap(method ->
                                Stream.ofNullable(AnnotationLookup.of(method).annotation(each))))
                .flatMap(each -> Stream.ofNullable(AnnotationUtils.getValue(each, "name")))
                .map(String::valueOf);
    }

    /**
     * Returns each name once, as it is spelt in the source with the lowest precedence. That source is a file if any
     * file has the name.
     */
    private Map<String, Setting> names(Pattern key) {
        Map<String, Setting> names = new LinkedHashMap<>();
        for (Setting each : settings) {
            Matcher name = key.matcher(each.key());
            if (name.matches()) {
                names.keySet().removeIf(other -> RuntimeKeys.uniform(other).equals(RuntimeKeys.uniform(name.group(1))));
                names.put(name.group(1), each);
            }
        }
        return names;
    }

    private static Stream<String> storeOf(Class<?> type) {
        return Stream.ofNullable(AnnotationUtils.findAnnotation(type, Checkpointed.class))
                .map(Checkpointed::store);
    }

    private static Stream<String> configurationsOf(Class<?> type) {
        return Stream.concat(
                        Stream.ofNullable(AnnotationUtils.findAnnotation(type, Configured.class)),
                        ApplicationClasses.methods(type)
                                .flatMap(each -> Stream.ofNullable(
                                        AnnotationLookup.of(each).annotation(Configured.class))))
                .map(Configured::value);
    }
}
