package dev.reknit.spring.internal.resilience4j;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.SettingValidation;
import dev.reknit.runtime.event.Event;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.time.SystemTime;
import dev.reknit.spring.ReknitCircuitBreakerFactory;
import dev.reknit.spring.SpringCode;
import dev.reknit.spring.internal.resilience4j.Resilience4jProperties.Entry;
import dev.reknit.spring.internal.settings.CloudKeys;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.util.ClassUtils;

/**
 * Imports the properties under {@code resilience4j}, if {@code reknit.compatibility} asks for that. This class resolves
 * what each instance inherits, and reports the keys that have no counterpart; {@link Resilience4jTranslation} converts
 * the values.
 */
public final class Resilience4jSettings {
    static final String DEFAULT = "default";

    /** Precedes the imported name of a breaker's configuration, if an instance has the same name. */
    static final String HIDDEN = "hidden-configuration-";

    private static final String ORDER = "reknit/order";

    /** The order of the outermost aspect; the others follow in steps of one. */
    private static final int FIRST_ASPECT_ORDER = Integer.MAX_VALUE - 5;

    private final Resilience4jModule module;
    private final Map<String, Entry> configs;
    private final Map<String, Entry> instances = new LinkedHashMap<>();

    /** The settings for the runtime, and those that select the policies of Spring Cloud's breakers. */
    public record Imported(List<Setting> all, Resilience4jCloud cloud) {}

    private Resilience4jSettings(Resilience4jModule module, Resilience4jProperties properties) {
        this.module = module;
        configs = properties.entries(module.property("configs"), module.keys());
        for (String each : module.instanceMaps()) {
            properties
                    .entries(module.property(each), module.keys())
                    .forEach((name, entry) -> instances.merge(name, entry, (older, newer) -> {
                        older.values().putAll(newer.values());
                        return older;
                    }));
        }
    }

    /**
     * Returns the imported settings.
     *
     * @param own the settings under {@code reknit}
     * @throws SettingException if a value is invalid, or a key without a counterpart decides what happens to calls
     */
    public static Imported read(ConfigurableApplicationContext context, List<Setting> own, Consumer<Event> warnings) {
        ClassLoader loader = context.getBeanFactory().getBeanClassLoader();
        // A separate environment sees reknit.properties, but not the settings of another application.
        Environment separate = new Environment(SystemTime.INSTANCE, SystemTime.INSTANCE, null);
        separate.configuration()
                .supply(
                        own.stream()
                                .filter(each -> each.key().equals(Compatibility.KEY)
                                        || each.key().equals(ORDER))
                                .toList(),
                        loader);
        Setting selected = setting(separate, Compatibility.KEY, loader);
        List<Setting> imported = new ArrayList<>();
        if (selected != null && !own.contains(selected)) {
            imported.add(selected);
        }
        Resilience4jProperties properties = new Resilience4jProperties(context.getEnvironment(), "resilience4j");
        if (SettingValidation.compatibility(selected) != Compatibility.RESILIENCE4J) {
            if (ReplacedLibrary.find(loader) == null) {
                properties.unread().stream()
                        .findFirst()
                        .ifPresent(each -> warnings.accept(SpringCode.SPRING_RESILIENCE4J_NOT_READ.with(place(each))));
            }
            return new Imported(imported, Resilience4jCloud.DEFAULTS);
        }
        List<SettingException> wrong = new ArrayList<>();
        boolean hasFactory = hasCloudFactory(context);
        Map<Resilience4jModule, Resilience4jSettings> modules = new EnumMap<>(Resilience4jModule.class);
        for (Resilience4jModule each : hasFactory ? List.of(Resilience4jModule.values()) : Resilience4jModule.ASPECTS) {
            Resilience4jSettings module = new Resilience4jSettings(each, properties);
            module.addTo(imported, wrong, loader);
            modules.put(each, module);
        }
        Setting order = setting(separate, ORDER, loader);
        checkOrder(properties, order != null);
        if (order != null) {
            CloudKeys.completed(order).ifPresent(imported::add);
        }
        SettingException.throwAny(wrong);
        Resilience4jProperties ofCloud = new Resilience4jProperties(context.getEnvironment(), Resilience4jCloud.ROOT);
        Resilience4jCloud cloud = Resilience4jCloud.read(modules, ofCloud);
        Stream.concat(
                        properties.unread().stream(),
                        ofCloud.unread().stream().filter(each -> each.key().contains(".resilience4j.")))
                .filter(each -> !Resilience4jModule.isHarmless(each))
                .collect(Collectors.groupingBy(
                        each -> Resilience4jModule.remedy(each.key()),
                        LinkedHashMap::new,
                        Collectors.mapping(Resilience4jSettings::place, Collectors.joining(", "))))
                .forEach((fix, keys) -> warnings.accept(SpringCode.SPRING_RESILIENCE4J_UNSUPPORTED.with(keys, fix)));
        return new Imported(imported, cloud);
    }

    private static boolean hasCloudFactory(ConfigurableApplicationContext context) {
        return ClassUtils.isPresent(
                        "org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory",
                        Resilience4jSettings.class.getClassLoader())
                && context.getBeanNamesForType(ReknitCircuitBreakerFactory.class, true, false).length > 0;
    }

    /** Returns the library that an environment's settings select. */
    public static Compatibility compatibility(Environment environment, @Nullable ClassLoader loader) {
        return SettingValidation.compatibility(setting(environment, Compatibility.KEY, loader));
    }

    private static @Nullable Setting setting(Environment environment, String key, @Nullable ClassLoader loader) {
        return environment.configuration().named(key, List.of(""), loader).get("");
    }

    private static String place(Setting property) {
        return property.key() + " in " + property.origin();
    }

    /** Rejects aspect orders that nest the policies differently, unless Reknit's own key sets the order. */
    private static void checkOrder(Resilience4jProperties properties, boolean replaced) {
        Setting latest = null;
        long outer = Long.MIN_VALUE;
        for (Resilience4jModule each : Resilience4jModule.ASPECTS) {
            Setting set = properties.value(each.property(each.orderKey));
            long order = set == null
                    ? (long) FIRST_ASPECT_ORDER + each.ordinal()
                    : Resilience4jTranslation.convert(set, Integer.class, "a whole number");
            latest = set == null ? latest : set;
            if (order <= outer && latest != null && !replaced) {
                throw new SettingException(
                        latest, "changes how the policies nest; list them in reknit.overrides.order, outermost first");
            }
            outer = order;
        }
    }

    private void addTo(List<Setting> imported, List<SettingException> wrong, @Nullable ClassLoader loader) {
        // An annotation names an instance, or else a configuration; any other name gets the default configuration.
        Map<String, Entry> named = new LinkedHashMap<>(configs);
        named.putAll(instances);
        Entry fallback = configs.get(DEFAULT);
        if (fallback != null && module != Resilience4jModule.THREAD_POOL_BULKHEAD) {
            imported.addAll(translate(Compatibility.ANY_NAME, fallback, loader));
        }
        named.forEach((uniform, entry) -> imported.addAll(translate(uniform, entry, loader)));
        if (module == Resilience4jModule.CIRCUITBREAKER) {
            configs.forEach((uniform, entry) -> {
                if (instances.containsKey(uniform)) {
                    imported.addAll(translate(HIDDEN + uniform, entry, loader));
                }
            });
        }
        configs.values().forEach(each -> reject(each, wrong));
        instances.values().forEach(each -> reject(each, wrong));
    }

    boolean hasInstance(String name) {
        return instances.containsKey(RuntimeKeys.uniform(name));
    }

    boolean hasConfiguration(String name) {
        return configs.containsKey(RuntimeKeys.uniform(name));
    }

    /** Returns the value of a key that applies to a name; null if it has its default. */
    @Nullable
    Setting value(String name, String key) {
        String uniform = RuntimeKeys.uniform(name);
        Entry entry = instances.getOrDefault(uniform, configs.getOrDefault(uniform, configs.get(DEFAULT)));
        return entry == null ? null : Resilience4jTranslation.find(lineage(entry), key);
    }

    private List<Setting> translate(String name, Entry entry, @Nullable ClassLoader loader) {
        return new Resilience4jTranslation(name, module, lineage(entry), loader).settings();
    }

    private void reject(Entry entry, List<SettingException> wrong) {
        for (String key : module.rejectedKeys()) {
            Setting set = entry.values().get(key);
            if (set != null && !set.value().isEmpty() && !set.value().equalsIgnoreCase("closed")) {
                wrong.add(new SettingException(
                        set, "has no counterpart; " + Resilience4jModule.remedy(key) + ", and remove the key"));
            }
        }
    }

    /** Returns an entry and the configurations from which it inherits, nearest first. */
    private List<Entry> lineage(Entry entry) {
        List<Entry> lineage = new ArrayList<>();
        for (Entry each = entry; each != null; each = parent(each, lineage)) {
            lineage.add(each);
        }
        return lineage;
    }

    private @Nullable Entry parent(Entry entry, List<Entry> lineage) {
        Setting base = entry.values().get(Resilience4jModule.BASE);
        if (base != null && !base.value().isEmpty()) {
            Entry parent = configs.get(RuntimeKeys.uniform(base.value()));
            if (parent == null || contains(lineage, parent)) {
                throw new SettingException(
                        base,
                        (parent == null ? "there is no such configuration" : "forms a cycle") + "; configurations: "
                                + configs.values().stream().map(Entry::name).collect(Collectors.joining(", ")));
            }
            return parent;
        }
        String name = RuntimeKeys.uniform(entry.name());
        // A breaker inherits from the configuration of its own name; a breaker's configuration inherits no default.
        boolean byName = module == Resilience4jModule.CIRCUITBREAKER && configs.containsKey(name);
        Entry parent = configs.get(byName ? name : DEFAULT);
        return parent == null || contains(lineage, parent) || (!byName && name.equals(DEFAULT)) ? null : parent;
    }

    @SuppressWarnings("ReferenceEquality") // An instance and a configuration may have the same name and no values.
    private static boolean contains(List<Entry> lineage, Entry entry) {
        return lineage.stream().anyMatch(each -> each == entry);
    }
}
