package dev.reknit.spring.internal.settings;

import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.StorageKeys;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.LocationKeys;
import dev.reknit.runtime.internal.MaxAttempts;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.springframework.boot.context.properties.bind.BindException;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.NestedExceptionUtils;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.PropertySource;
import org.springframework.core.env.StandardEnvironment;
import org.springframework.core.env.SystemEnvironmentPropertySource;
import org.springframework.util.StringUtils;

/**
 * Reads the runtime's settings from Spring's environment. Policies and store types are open-ended, so there is no
 * class to bind to: each name under {@code reknit} is translated by {@link RuntimeKeys}, and Spring's {@link Binder}
 * supplies its value.
 */
public final class SpringSettings {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("reknit");
    private static final String IN = " in ";
    private static final Pattern UNRESOLVED = Pattern.compile("placeholder (?:reference )?'([^']*)'");

    /** Sections whose values are never secret. */
    private static final Set<String> OF_POLICIES =
            Set.of("defaults", "overrides", "configs", "methods", "cloud", "http");

    private final ConfigurableEnvironment environment;
    private final RuntimeKeys keys;
    private final Binder binder;
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final Map<String, ConfigurationPropertySource> sources = new HashMap<>();
    private final List<SettingException> wrong = new ArrayList<>();

    private SpringSettings(ConfigurableApplicationContext context) {
        environment = context.getEnvironment();
        keys = new RuntimeKeys(context.getBeanFactory().getBeanClassLoader(), new ApplicationClasses(context));
        binder = new Binder(
                ConfigurationPropertySources.get(environment),
                value -> environment.resolveRequiredPlaceholders(
                        value instanceof Collection<?> list
                                ? StringUtils.collectionToCommaDelimitedString(list)
                                : String.valueOf(value)));
    }

    /**
     * Returns the settings, each from the source with the highest precedence.
     *
     * @throws SettingException if a key is unknown, a placeholder is unresolved, or a path or URL is invalid
     */
    public static List<Setting> read(ConfigurableApplicationContext context) {
        SpringSettings read = new SpringSettings(context);
        for (ConfigurationPropertySource each : ConfigurationPropertySources.get(read.environment)) {
            if (each instanceof IterableConfigurationPropertySource source) {
                source.stream().filter(PREFIX::isAncestorOf).forEach(name -> read.add(source, name));
                source.stream().forEach(name -> read.checkPrefix(source, name));
            }
        }
        SettingException.throwAny(read.wrong);
        List<Setting> all = List.copyOf(read.settings.values());
        HttpSettings.inherited(all).forEach(each -> read.settings.putIfAbsent(canonical(each.key()), each));
        return List.copyOf(read.settings.values());
    }

    /** Returns the name of the Spring property that a setting was read from, or else its key. */
    public static String propertyOf(Setting setting) {
        int end = setting.origin().indexOf(IN);
        return end < 0 ? setting.key() : setting.origin().substring(0, end);
    }

    /** Rejects a property of a store or the locks whose prefix is misspelt. The runtime checks those of the process. */
    private void checkPrefix(ConfigurationPropertySource source, ConfigurationPropertyName name) {
        if (PREFIX.isAncestorOf(name) || isOfProcess(source)) {
            return;
        }
        for (String each : List.of("reknit.stores.", "reknit.locks.")) {
            ConfigurationProperty property =
                    StorageKeys.resembles(name.toString(), each) ? source.getConfigurationProperty(name) : null;
            if (property != null) {
                Setting shown = new Setting(name.toString(), "******", place(property));
                wrong.add(new SettingException(shown, "not a property; begin it with " + each + ", or remove it"));
            }
        }
    }

    private static boolean isOfProcess(ConfigurationPropertySource source) {
        return source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource
                || (source.getUnderlyingSource() instanceof PropertySource<?> known
                        && known.getName().equals(StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME));
    }

    private void add(ConfigurationPropertySource source, ConfigurationPropertyName element) {
        ConfigurationProperty property = source.getConfigurationProperty(element);
        if (property == null) {
            return;
        }
        boolean inList = element.getNumberOfElements() > 2 && element.isNumericIndex(element.getNumberOfElements() - 1);
        ConfigurationPropertyName name = inList ? element.getParent() : element;
        String section = name.getElement(1, Form.UNIFORM);
        boolean variable = source.getUnderlyingSource() instanceof SystemEnvironmentPropertySource;
        Setting shown = new Setting(
                name.toString(),
                OF_POLICIES.contains(section) ? String.valueOf(property.getValue()) : "******",
                place(property));
        String key;
        try {
            key = keys.of(name, variable);
        } catch (IllegalArgumentException unknown) {
            // System properties and environment variables may also hold the runtime's own keys, or unrelated variables
            // that merely begin with REKNIT_.
            boolean unrelated = section.equals("http")
                    ? !environment.containsProperty("reknit.http.enabled")
                            && !environment.containsProperty("reknit.http.mode")
                    : !OF_POLICIES.contains(section) && !section.equals("stores");
            if (!isOfProcess(source) || !unrelated) {
                wrong.add(new SettingException(shown, String.valueOf(unknown.getMessage())));
            }
            return;
        }
        if (key == null) {
            return;
        }
        String canonical = canonical(key);
        Setting stronger = settings.get(canonical);
        if (stronger == null) {
            sources.put(canonical, source);
            bind(name, inList, key, shown);
        } else if (MaxAttempts.isKey(key) != MaxAttempts.isKey(stronger.key())) {
            if (sources.get(canonical) == source) {
                wrong.add(new SettingException(shown, "conflicts with " + stronger.origin() + "; remove one of them"));
            }
        } else if (!variable) {
            // Keep the key from the source with lower precedence, because a file has the exact spelling of the names.
            settings.put(canonical, new Setting(key, stronger.value(), stronger.origin()));
        }
    }

    private void bind(ConfigurationPropertyName name, boolean list, String key, Setting shown) {
        // A system property or variable with the runtime's own key takes precedence.
        if (key.startsWith(RuntimeKeys.STORE)
                && (System.getProperty(key) != null
                        || System.getenv(key.replaceAll("[^A-Za-z0-9]", "_").toUpperCase(Locale.ROOT)) != null)) {
            return;
        }
        String value;
        try {
            value = list
                    ? String.join(
                            ",",
                            binder.bind(name, Bindable.listOf(String.class)).orElseGet(List::of))
                    : binder.bind(name, Bindable.of(String.class)).orElseGet(() -> "");
        } catch (BindException e) {
            // Extract only the placeholder, because Spring's message contains the whole value, which may include a
            // password.
            Matcher placeholder = UNRESOLVED.matcher(
                    String.valueOf(NestedExceptionUtils.getMostSpecificCause(e).getMessage()));
            wrong.add(new SettingException(
                    shown,
                    placeholder.find()
                            ? "the placeholder ${" + placeholder.group(1)
                                    + "} is unresolved; set that property or variable, or give it a default"
                            : "cannot be bound; write a single value, or a list without gaps"));
            return;
        }
        Setting setting = new Setting(key, value, name + IN + shown.origin());
        try {
            // Check the location now, because a store or lock may be opened only much later.
            LocationKeys.check(key, value);
        } catch (LocationException e) {
            wrong.add(new SettingException(setting, e.reason()));
        }
        settings.put(canonical(key), setting);
    }

    /** Maps all keys that set the same attribute to one string. */
    private static String canonical(String key) {
        return RuntimeKeys.canonical(MaxAttempts.asRetries(key));
    }

    /** Returns the file and line of a property, or a description of its source. */
    public static String place(ConfigurationProperty property) {
        Origin origin =
                property.getOrigin() instanceof PropertySourceOrigin outer ? outer.getOrigin() : property.getOrigin();
        if (origin instanceof TextResourceOrigin text && text.getResource() != null && text.getLocation() != null) {
            return text.getResource().getFilename() + ":" + (text.getLocation().getLine() + 1);
        }
        return origin == null ? "Spring's environment" : origin.toString();
    }
}
