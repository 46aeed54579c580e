package dev.reknit.spring;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Setting;
import dev.reknit.runtime.config.SettingException;
import dev.reknit.runtime.config.Spelling;
import dev.reknit.runtime.internal.LocationException;
import dev.reknit.runtime.internal.LocationKeys;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationProperty;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.IterableConfigurationPropertySource;
import org.springframework.boot.origin.Origin;
import org.springframework.boot.origin.PropertySourceOrigin;
import org.springframework.boot.origin.TextResourceOrigin;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.StandardEnvironment;

/**
 * What Spring's environment says under {@code reknit}, in the words of the runtime: {@code reknit.defaults.retry.max-retries} is {@code
 * Retry/maxRetries}. Names are compared as Spring does, without dashes and case.
 */
final class SpringSettings {
    private static final ConfigurationPropertyName PREFIX = ConfigurationPropertyName.of("reknit");
    private static final String STORES = "stores";
    private static final String LOCKS = "locks";
    private static final String METHODS = "methods";
    private static final String DEFAULTS = "defaults";
    private static final String IN_BRACKETS = "reknit.methods[";

    private static final String CLOUD = "cloud";
    private static final String ENABLED = "enabled";

    /** Of a store; they have words of their own. */
    private static final List<String> PARTS = List.of("backup", "ship");

    /** The first words of what goes to the runtime. */
    private static final List<String> OF_RUNTIME = List.of(ENABLED, DEFAULTS, METHODS, STORES, LOCKS, CLOUD);

    /** The runtime reads these itself, and they may have keys that only look like ours: the names of its own. */
    private static final Set<String> OF_PROCESS = Set.of(
            StandardEnvironment.SYSTEM_PROPERTIES_PROPERTY_SOURCE_NAME,
            StandardEnvironment.SYSTEM_ENVIRONMENT_PROPERTY_SOURCE_NAME);

    private static final Pattern INDEX = Pattern.compile("\\d+");
    private static final Pattern WORD_START = Pattern.compile("-(\\w)");
    private static final Pattern INNER_CAPITAL = Pattern.compile("(?<=[a-z])(?=[A-Z])");

    private final ConfigurableEnvironment environment;
    private final @Nullable ClassLoader loader;
    private final SortedMap<String, Class<? extends Annotation>> policies;
    private final Map<String, Setting> settings = new LinkedHashMap<>();
    private final List<SettingException> wrong = new ArrayList<>();

    private SpringSettings(ConfigurableEnvironment environment, @Nullable ClassLoader loader) {
        this.loader = loader;
        this.environment = environment;
        this.policies = Environment.system().configuration().policies().all();
    }

    /**
     * Reads them.
     *
     * @throws SettingException if a key has no effect, or a path or URL is rejected
     */
    static List<Setting> read(ConfigurableEnvironment environment, @Nullable ClassLoader loader) {
        SpringSettings read = new SpringSettings(environment, loader);
        for (ConfigurationPropertySource each : ConfigurationPropertySources.get(environment)) {
            if (each instanceof IterableConfigurationPropertySource iterable) {
                read.add(iterable);
            }
        }
        read.settings.values().forEach(read::checkLocation);
        SettingException.throwAny(read.wrong);
        return List.copyOf(read.settings.values());
    }

    /** Fails the start, because a store or lock may be opened only much later. */
    private void checkLocation(Setting setting) {
        // A system property or variable with the runtime's own key overrides the value.
        boolean isOverridden = setting.key().startsWith("reknit.store.") && environment.containsProperty(setting.key());
        try {
            if (!isOverridden) {
                LocationKeys.check(setting.key(), setting.value());
            }
        } catch (LocationException e) {
            wrong.add(new SettingException(setting, e.reason()));
        }
    }

    /** The sources come strongest first; elements of a list come one by one, and only together. */
    private void add(IterableConfigurationPropertySource source) {
        boolean ofProcess = source.getUnderlyingSource() instanceof org.springframework.core.env.PropertySource<?> known
                && OF_PROCESS.contains(known.getName());
        Map<String, Setting> found = new LinkedHashMap<>();
        source.stream().filter(PREFIX::isAncestorOf).forEach(name -> {
            ConfigurationProperty property = source.getConfigurationProperty(name);
            if (property != null) {
                try {
                    add(name, property, found);
                } catch (SettingException refused) {
                    if (!ofProcess || List.of(DEFAULTS, METHODS, STORES).contains(name.getElement(1, Form.UNIFORM))) {
                        wrong.add(refused);
                    }
                }
            }
        });
        found.forEach(settings::putIfAbsent);
    }

    private void add(ConfigurationPropertyName name, ConfigurationProperty property, Map<String, Setting> found) {
        boolean indexed = name.getNumberOfElements() > 2
                && name.isLastElementIndexed()
                && INDEX.matcher(name.getLastElement(Form.ORIGINAL)).matches();
        ConfigurationPropertyName whole = indexed ? name.getParent() : name;
        String place = place(property);
        String value = environment.resolvePlaceholders(String.valueOf(property.getValue()));
        // Under a misspelt key there may be a password.
        String shown = List.of(DEFAULTS, METHODS, CLOUD).contains(name.getElement(1, Form.UNIFORM)) ? value : "******";
        String key = key(whole, new Setting(whole.toString(), shown, place));
        if (key != null) {
            found.merge(
                    key,
                    new Setting(key, value, whole + " in " + place),
                    (first, next) -> new Setting(key, first.value() + "," + next.value(), first.origin()));
        }
    }

    private static String place(ConfigurationProperty property) {
        Origin origin =
                property.getOrigin() instanceof PropertySourceOrigin outer ? outer.getOrigin() : property.getOrigin();
        if (origin instanceof TextResourceOrigin text && text.getResource() != null && text.getLocation() != null) {
            return text.getResource().getFilename() + ":" + (text.getLocation().getLine() + 1);
        }
        return origin == null ? "Spring's environment" : origin.toString();
    }

    /** The key of the runtime; null for what the starter reads itself. */
    private @Nullable String key(ConfigurationPropertyName name, Setting asked) {
        List<String> words = new ArrayList<>();
        for (int i = 1; i < name.getNumberOfElements(); i++) {
            words.add(name.getElement(i, Form.ORIGINAL));
        }
        String first = words.get(0);
        if (!OF_RUNTIME.contains(first)) {
            checkOfStarter(words, asked);
            return null;
        }
        if (first.equals(ENABLED) && words.size() == 1) {
            return "reknit/enabled";
        }
        if (first.equals(STORES) && words.size() > 2) {
            return "reknit.store." + words.get(1) + "." + ofStore(words.subList(2, words.size()), asked);
        }
        if (first.equals(LOCKS) && words.size() > 1) {
            return "reknit.locks." + among(LeaseRegistry.words(loader), words.subList(1, words.size()), LOCKS, asked);
        }
        if (first.equals(CLOUD) && words.size() > 2) {
            return CloudGuards.place(words.get(1)) + "/" + attribute(words.subList(2, words.size()), asked);
        }
        if (first.equals(DEFAULTS) && words.size() > 1) {
            String whole = whole(words.subList(1, words.size()));
            return whole != null ? "reknit/" + whole : attribute(words.subList(1, words.size()), asked);
        }
        if (first.equals(METHODS) && words.size() > 2) {
            String place = words.get(1);
            if (!name.toString().startsWith(IN_BRACKETS)) {
                throw new SettingException(
                        asked, "write class and method in brackets, and quotes: \"[com.acme.Mirror/fetch]\"");
            }
            String whole = whole(words.subList(2, words.size()));
            return place + "/" + (whole != null ? whole : attribute(words.subList(2, words.size()), asked));
        }
        throw new SettingException(
                asked,
                "write it as reknit."
                        + switch (first) {
                            case STORES -> "stores.<name>.<word>, such as reknit.stores.default.folder";
                            case LOCKS -> "locks.<word>";
                            case DEFAULTS -> "defaults.<policy>.<attribute>";
                            case ENABLED -> ENABLED;
                            default -> first + "[<name>].<policy>.<attribute>";
                        });
    }

    /** Spring binds {@link ReknitProperties}, and would pass over what it does not know. */
    private static void checkOfStarter(List<String> words, Setting asked) {
        Class<?> type = ReknitProperties.class;
        for (int i = 0; i < words.size() && type.isRecord(); i++) {
            Map<String, Class<?>> known = new LinkedHashMap<>();
            Stream.of(type.getRecordComponents()).forEach(each -> known.put(each.getName(), each.getType()));
            Class<?> next = known.get(words.get(i).toLowerCase(Locale.ROOT));
            if (next == null) {
                List<String> names = new ArrayList<>(i == 0 ? OF_RUNTIME : List.of());
                names.addAll(known.keySet());
                throw new SettingException(
                        asked,
                        "there is no " + words.get(i) + " in " + (i == 0 ? "reknit" : words.get(i - 1))
                                + nearest(words.get(i), names));
            }
            type = next;
        }
    }

    /** A word of the store itself, or of a part such as {@code backup}, which checks its words when it begins. */
    private String ofStore(List<String> words, Setting asked) {
        if (words.size() > 1 && PARTS.contains(words.get(0))) {
            return words.get(0) + "." + camel(String.join("-", words.subList(1, words.size())));
        }
        Set<String> known = new TreeSet<>(Stores.words(loader));
        PARTS.forEach(each -> known.add(each + ".to"));
        return among(known, words, "a store", asked);
    }

    private static String among(Set<String> known, List<String> words, String where, Setting asked) {
        String written = String.join(".", words);
        return known.stream()
                .filter(each -> isSame(each.replace(".", ""), written.replace(".", "")))
                .findFirst()
                .orElseThrow(() -> new SettingException(
                        asked, "there is no " + written + " in " + where + nearest(written, known)));
    }

    /** What is said of all policies at once. */
    private static @Nullable String whole(List<String> words) {
        return words.size() == 1 && List.of("enabled", "order").contains(words.get(0)) ? words.get(0) : null;
    }

    private String attribute(List<String> words, Setting asked) {
        // An environment variable has each part of a name as a word: CIRCUIT_BREAKER_FAILURE_RATIO.
        int length = words.size() > 2
                        && policies.keySet().stream().anyMatch(each -> isSame(each, words.get(0) + words.get(1)))
                ? 2
                : 1;
        String written = String.join("-", words.subList(0, length));
        Map.Entry<String, Class<? extends Annotation>> policy = policies.entrySet().stream()
                .filter(each -> isSame(each.getKey(), written))
                .findFirst()
                .orElseThrow(() -> new SettingException(
                        asked, "there is no policy " + written + nearest(written, policies.keySet())));
        List<String> attributes = Stream.concat(
                        Stream.of("enabled"),
                        Stream.of(policy.getValue().getDeclaredMethods()).map(Method::getName))
                .sorted()
                .toList();
        String attribute = String.join("-", words.subList(length, words.size()));
        return attributes.stream()
                .filter(each -> isSame(each, attribute))
                .findFirst()
                .map(each -> policy.getKey() + "/" + each)
                .orElseThrow(() -> new SettingException(
                        asked,
                        (attribute.isEmpty() ? "name an attribute" : "there is no " + attribute + " in " + written)
                                + nearest(attribute, attributes)));
    }

    private static String nearest(String asked, Collection<String> known) {
        List<String> names = known.stream().map(SpringSettings::kebab).toList();
        return Spelling.nearest(asked, names.stream())
                .map(each -> ", was " + each + " meant?")
                .orElse("; allowed: " + String.join(", ", names));
    }

    private static boolean isSame(String name, String written) {
        return name.equalsIgnoreCase(written.replace("-", "").replace("_", ""));
    }

    static String kebab(String name) {
        return INNER_CAPITAL.matcher(name).replaceAll("-").toLowerCase(Locale.ROOT);
    }

    private static String camel(String name) {
        return WORD_START.matcher(name).replaceAll(found -> found.group(1).toUpperCase(Locale.ROOT));
    }
}
