package dev.reknit.spring.internal.resilience4j;

import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import dev.reknit.spring.internal.settings.SpringSettings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.BindContext;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.BindHandler;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.core.env.ConfigurableEnvironment;

/**
 * Reads the properties under a name such as {@code resilience4j} with Spring's {@link Binder}, as Resilience4j does, so that relaxed
 * names, placeholders, lists and environment variables mean the same. It remembers which properties were read. The
 * settings that it returns have Resilience4j's keys. Not thread-safe.
 */
final class Resilience4jProperties {
    private final ConfigurationPropertyName root;
    private final ConfigurableEnvironment environment;
    private final Binder binder;

    /** The names that were asked for, by their letters and digits. */
    private final Map<String, ConfigurationPropertyName> asked = new HashMap<>();

    /** The maps that were read as a whole. */
    private final List<ConfigurationPropertyName> maps = new ArrayList<>();

    /**
     * An instance or a shared configuration.
     *
     * @param values by Resilience4j's key in kebab case; a list is joined by commas
     */
    record Entry(String name, Map<String, Setting> values) {}

    Resilience4jProperties(ConfigurableEnvironment environment, String root) {
        this.root = ConfigurationPropertyName.of(root);
        this.environment = environment;
        binder = Binder.get(environment);
    }

    /**
     * Returns the entries of a map such as {@code retry.instances}, by their uniform names.
     *
     * @throws SettingException if a value has an unresolved placeholder, or a list has gaps
     */
    Map<String, Entry> entries(String map, List<String> keys) {
        ConfigurationPropertyName parent = root.append(map);
        Map<String, ConfigurationPropertyName> names = new LinkedHashMap<>();
        // The weakest source wins, because a file has the exact spelling, by which Spring then finds the variables.
        forEach((source, name) -> {
            if (parent.isAncestorOf(name) && name.getNumberOfElements() > 4) {
                names.put(RuntimeKeys.uniform(name.getElement(3, Form.ORIGINAL)), name.chop(4));
            }
        });
        Map<String, Entry> entries = new LinkedHashMap<>();
        names.forEach((uniform, name) -> {
            Map<String, Setting> values = new LinkedHashMap<>();
            for (String key : keys) {
                Setting value = value(name.append(key));
                if (value != null) {
                    values.put(key, value);
                }
            }
            entries.put(uniform, new Entry(name.getLastElement(Form.ORIGINAL), values));
        });
        return entries;
    }

    /** Returns a property such as {@code retry.retry-aspect-order}; null if it is not set. */
    @Nullable
    Setting value(String key) {
        return value(root.append(key));
    }

    /**
     * Returns a map of flags, by their names as written.
     *
     * @throws SettingException if a value is not a flag
     */
    Map<String, Boolean> flags(String map) {
        ConfigurationPropertyName name = root.append(map);
        maps.add(name);
        try {
            return binder.bind(name, Bindable.mapOf(String.class, Boolean.class))
                    .orElseGet(Map::of);
        } catch (BindException malformed) {
            throw new SettingException(
                    new Setting(name.toString(), "", "Spring's environment"),
                    "cannot be bound; write true or false for each name");
        }
    }

    private @Nullable Setting value(ConfigurationPropertyName name) {
        asked.put(RuntimeKeys.uniform(name.toString()), name);
        List<ConfigurationProperty> bound = new ArrayList<>();
        BindHandler origins = new BindHandler() {
            @Override
            public Object onSuccess(
                    ConfigurationPropertyName at, Bindable<?> target, BindContext context, Object result) {
                ConfigurationProperty property = context.getConfigurationProperty();
                if (property != null) {
                    bound.add(property);
                }
                return result;
            }
        };
        List<String> elements = new ArrayList<>();
        try {
            binder.bind(name, Bindable.listOf(String.class), origins).ifBound(elements::addAll);
        } catch (BindException malformed) {
            throw new SettingException(
                    new Setting(name.toString(), "", "Spring's environment"),
                    "cannot be bound; write a single value, or a list without gaps");
        }
        if (bound.isEmpty()) {
            return null;
        }
        Setting setting = new Setting(name.toString(), String.join(",", elements), SpringSettings.place(bound.get(0)));
        if (setting.value().contains("${")) {
            throw new SettingException(
                    setting, "the placeholder is unresolved; set that property or variable, or give it a default");
        }
        return setting;
    }

    /** Returns the properties that have not been read. Their values may be secrets. */
    List<Setting> unread() {
        Map<String, Setting> unread = new LinkedHashMap<>();
        forEach((source, element) -> {
            boolean inList = element.isNumericIndex(element.getNumberOfElements() - 1);
            ConfigurationPropertyName name = inList ? element.getParent() : element;
            ConfigurationPropertyName known = asked.get(RuntimeKeys.uniform(name.toString()));
            ConfigurationProperty property = source.getConfigurationProperty(element);
            // A variable may have the letters of a known name, with underscores where Spring does not look for them.
            if (property != null
                    && maps.stream().noneMatch(each -> each.isAncestorOf(name))
                    && (known == null
                            || source.getConfigurationProperty(inList ? known.append("[0]") : known) == null)) {
                unread.putIfAbsent(
                        name.toString(),
                        new Setting(
                                asWritten(name),
                                environment.resolvePlaceholders(String.valueOf(property.getValue())),
                                SpringSettings.place(property)));
            }
        });
        return List.copyOf(unread.values());
    }

    private static String asWritten(ConfigurationPropertyName name) {
        return IntStream.range(0, name.getNumberOfElements())
                .mapToObj(i -> name.getElement(i, Form.ORIGINAL))
                .collect(Collectors.joining("."));
    }

    private void forEach(BiConsumer<ConfigurationPropertySource, ConfigurationPropertyName> action) {
        for (ConfigurationPropertySource each : ConfigurationPropertySources.get(environment)) {
            if (each instanceof IterableConfigurationPropertySource source) {
                source.stream().filter(root::isAncestorOf).forEach(name -> action.accept(source, name));
            }
        }
    }
}
