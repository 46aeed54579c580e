package dev.reknit.spring.internal.settings;

import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Defaults;
import dev.reknit.runtime.config.FormerSettings;
import dev.reknit.runtime.config.Key;
import dev.reknit.runtime.config.Spelling;
import dev.reknit.runtime.config.StorageKeys;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.lock.LeaseRegistry;
import dev.reknit.runtime.store.Stores;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BinaryOperator;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName.Form;

/**
 * Translates Spring's property names into the runtime's keys: {@code reknit.overrides.retry.max-retries} becomes
 * {@code Retry/maxRetries}. Names are compared as Spring compares them, ignoring case and separators.
 */
public final class RuntimeKeys {
    static final String STORE = "reknit.store.";

    private static final Pattern SEPARATORS = Pattern.compile("[^\\p{L}\\p{N}]");
    private static final Pattern INNER_CAPITAL = Pattern.compile("(?<=[a-z])(?=[A-Z])");
    private static final List<String> WHOLE = List.of(Key.ENABLED, Key.ORDER, Key.CONFIGURATION);
    private static final List<String> OF_RUNTIME =
            List.of("enabled", "compatibility", "overrides", "configs", "methods", "stores", "locks", "cloud", "http");

    /** The sections that the starter binds itself, and their properties. */
    private static final Map<String, List<String>> OF_STARTER = Map.of(
            "metrics", List.of("enabled", "successes", "tags"),
            "tracing", List.of("enabled", "spans"),
            "events", List.of("size"),
            "weaving", List.of("check"),
            "health", List.of("breakers"),
            "transactions", List.of(""),
            "web", List.of("rejections"),
            "jdbc", List.of("atomic", "createTables", "commitTimeout"));

    private final Map<String, Class<? extends Annotation>> policies =
            Environment.system().configuration().policies().all();
    private final @Nullable ClassLoader loader;
    private final ApplicationClasses classes;

    public RuntimeKeys(@Nullable ClassLoader loader, ApplicationClasses classes) {
        this.loader = loader;
        this.classes = classes;
    }

    /**
     * Returns the runtime's key, or null for a property of the starter.
     *
     * @param variable whether the name is an environment variable's, in which each underscore separates elements
     * @throws IllegalArgumentException if there is no such property
     */
    public @Nullable String of(ConfigurationPropertyName name, boolean variable) {
        if (name.getElement(1, Form.UNIFORM).equals("defaults")) {
            throw new IllegalArgumentException("reknit.defaults was renamed; write reknit.overrides, or"
                    + " reknit.configs.default if the values in annotations should win");
        }
        List<String> rest = IntStream.range(2, name.getNumberOfElements())
                .mapToObj(i -> name.getElement(i, Form.ORIGINAL))
                .toList();
        Set<String> sections = new TreeSet<>(OF_RUNTIME);
        sections.addAll(OF_STARTER.keySet());
        String section = among(sections, List.of(name.getElement(1, Form.ORIGINAL)), "reknit");
        return switch (section) {
            case "enabled" -> "reknit/enabled" + among(List.of(""), rest, section);
            case "compatibility" -> Compatibility.KEY + among(List.of(""), rest, section);
            case "overrides" -> global("", attribute(rest));
            case "locks" -> "reknit.locks." + among(LeaseRegistry.words(loader), rest, section);
            case "stores" -> named(rest, variable, this::ofStore, (store, property) -> STORE + store + "." + property);
            case "configs" ->
                named(
                        rest,
                        variable,
                        this::attributeAfterName,
                        (config, attribute) -> config.equals("default")
                                ? global(Defaults.PREFIX, attribute)
                                : Defaults.CONFIGS + config + "/" + attribute);
            case "cloud" ->
                named(
                        rest,
                        variable,
                        this::attributeAfterName,
                        (id, attribute) -> CloudKeys.place(id) + "/" + attribute);
            case "http" -> ofHttp(rest);
            case "methods" -> {
                if (!variable && !name.toString().startsWith("reknit.methods[")) {
                    throw new IllegalArgumentException(
                            "write class and method in brackets, and quotes: \"[com.acme.Mirror/fetch]\"");
                }
                yield named(
                        rest,
                        variable,
                        this::attributeAfterName,
                        (place, attribute) -> (variable ? method(place) : place) + "/" + attribute);
            }
            default -> {
                boolean tag = !rest.isEmpty() && rest.get(0).equals("tags");
                String property =
                        among(OF_STARTER.getOrDefault(section, List.of()), tag ? rest.subList(0, 1) : rest, section);
                yield section.equals("jdbc") && !property.equals("atomic") ? "reknit.jdbc." + property : null;
            }
        };
    }

    /** Translates a setting of all HTTP servers, or of one. A host's dots separate elements, as in a variable. */
    private @Nullable String ofHttp(List<String> elements) {
        if (elements.size() < 2 || List.of("renewed", "retried", "unsent").contains(elements.get(0))) {
            String property = among(
                    List.of(Key.ENABLED, HttpSettings.MODE, "renewedHeaders", "retriedWrites", "meters"),
                    elements,
                    "http");
            return switch (property) {
                case Key.ENABLED -> null;
                case HttpSettings.MODE -> HttpSettings.key("", HttpSettings.MODE);
                default -> HttpSettings.OF_STARTER + property;
            };
        }
        if (!elements.get(0).equals("servers")) {
            return HttpSettings.key("", attribute(elements));
        }
        return named(
                elements.subList(1, elements.size()),
                true,
                rest -> rest.equals(List.of(HttpSettings.MODE)) ? HttpSettings.MODE : attribute(rest),
                HttpSettings::key);
    }

    private static String global(String prefix, String attribute) {
        return (WHOLE.contains(attribute) ? "reknit/" : prefix) + attribute;
    }

    /**
     * Splits off a user-chosen name. The name is one element or, in an environment variable, the fewest elements that
     * leave a valid property.
     */
    private static String named(
            List<String> elements,
            boolean variable,
            Function<List<String>, String> property,
            BinaryOperator<String> key) {
        IllegalArgumentException invalid = new IllegalArgumentException(
                "add a name and a property, as in reknit.stores.default.folder or reknit.configs.default.retry.delay");
        for (int end = 1; end < elements.size() && (variable || end == 1); end++) {
            String known = null;
            try {
                known = property.apply(elements.subList(end, elements.size()));
                return key.apply(String.join("-", elements.subList(0, end)), known);
            } catch (IllegalArgumentException e) {
                invalid = end == 1 || known != null ? e : invalid;
            }
        }
        throw invalid;
    }

    private String method(String name) {
        return classes.find(
                        name,
                        type -> Stream.concat(
                                Stream.of(type.getName()),
                                ApplicationClasses.methods(type).flatMap(each -> {
                                    String place = type.getName() + "/" + each.getName();
                                    return Stream.of(
                                            place,
                                            Stream.of(each.getParameterTypes())
                                                    .map(Class::getTypeName)
                                                    .collect(Collectors.joining(",", place + "(", ")")));
                                })))
                .orElseThrow(
                        () -> new IllegalArgumentException(
                                "no class or method of the application matches " + name.replace('-', '.')
                                        + "; write package, class and method, as in REKNIT_METHODS_COM_ACME_MIRROR_FETCH_RETRY_DELAY"));
    }

    private String ofStore(List<String> elements) {
        if (!StateArtifacts.HAS_STORES) {
            throw new IllegalArgumentException("a store needs the dependency dev.reknit:reknit-durable");
        }
        for (String former : FormerSettings.OF_STORE.keySet()) {
            if (uniform(former).equals(uniform(String.join("", elements)))) {
                return former; // The runtime rejects it with the new name.
            }
        }
        Set<String> known = new TreeSet<>(Stores.words(loader));
        known.addAll(StorageKeys.OF_PARTS);
        return among(known, elements, "a store");
    }

    /** Leaves {@code RETRY_CALL_TIMEOUT_UNIT} to the timeout of a name that ends in {@code retry-call}. */
    private String attributeAfterName(List<String> elements) {
        if (elements.equals(List.of("retry", "call", "timeout", "unit"))) {
            throw new IllegalArgumentException("write retry.call-timeout-unit");
        }
        return attribute(elements);
    }

    private String attribute(List<String> elements) {
        if (elements.size() == 1 && WHOLE.contains(elements.get(0))) {
            return elements.get(0);
        }
        // In an environment variable, each word may be a separate element, as in CIRCUIT_BREAKER_FAILURE_RATIO.
        boolean twoWords = elements.size() > 2
                && policies.keySet().stream()
                        .anyMatch(each -> uniform(each).equals(uniform(elements.get(0) + elements.get(1))));
        int end = Math.min(elements.size(), twoWords ? 2 : 1);
        String policy = among(policies.keySet(), elements.subList(0, end), "the policies");
        return policy + "/"
                + among(
                        attributes(Objects.requireNonNull(policies.get(policy))),
                        elements.subList(end, elements.size()),
                        kebab(policy));
    }

    public static List<String> attributes(Class<? extends Annotation> policy) {
        return Stream.of(
                        policy == Retry.class ? Stream.of(Key.ENABLED, "maxAttempts") : Stream.of(Key.ENABLED),
                        PolicyOptions.flags(policy.getSimpleName()).stream(),
                        Stream.of(policy.getDeclaredMethods()).map(Method::getName))
                .flatMap(Function.identity())
                .sorted()
                .toList();
    }

    private static String among(Collection<String> known, List<String> elements, String where) {
        String written = String.join(".", elements);
        return known.stream()
                .filter(each -> uniform(each).equals(uniform(written)))
                .findFirst()
                .orElseThrow(() -> {
                    List<String> names = known.stream().map(RuntimeKeys::kebab).toList();
                    return new IllegalArgumentException(
                            (written.isEmpty() ? "name a property of " : "there is no " + written + " in ")
                                    + where
                                    + Spelling.nearest(written, names.stream())
                                            .map(each -> ", was " + each + " meant?")
                                            .orElse("; allowed: " + String.join(", ", names)));
                });
    }

    /** Maps the spellings of a key with a user-chosen name to one string. Classes and methods match exactly. */
    public static String canonical(String key) {
        return key.startsWith(STORE)
                        || key.startsWith(Defaults.CONFIGS)
                        || key.startsWith(Compatibility.IMPORTED)
                        || key.startsWith(CloudKeys.OWNER)
                ? Stream.of(key.split("/", -1)).map(RuntimeKeys::uniform).collect(Collectors.joining("/"))
                : key;
    }

    public static String uniform(String name) {
        return SEPARATORS.matcher(name).replaceAll("").toLowerCase(Locale.ROOT);
    }

    public static String kebab(String name) {
        return INNER_CAPITAL.matcher(name).replaceAll("-").toLowerCase(Locale.ROOT);
    }
}
