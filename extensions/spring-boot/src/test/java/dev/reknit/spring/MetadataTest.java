package dev.reknit.spring;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.InUnit;
import dev.reknit.Retry;
import dev.reknit.runtime.Environment;
import dev.reknit.runtime.Tracing;
import dev.reknit.runtime.internal.Compatibility;
import dev.reknit.runtime.internal.PolicyOptions;
import dev.reknit.runtime.store.Stores;
import dev.reknit.runtime.view.Json;
import dev.reknit.spring.internal.NamedConfiguration;
import dev.reknit.spring.internal.settings.RuntimeKeys;
import java.io.IOException;
import java.lang.annotation.Annotation;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.springframework.boot.actuate.endpoint.Access;
import org.springframework.boot.actuate.endpoint.Show;
import org.springframework.boot.context.properties.bind.Bindable;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;

/**
 * IDEs complete the attributes that the annotations have. {@code -Dreknit.write=true} regenerates the metadata and
 * {@link NamedConfiguration}, with descriptions from the annotations' javadoc; then run {@code spotless:apply}.
 */
class MetadataTest {
    private static final Path FILE = Path.of("src/main/resources/META-INF/spring-configuration-metadata.json");

    private final List<Map<String, Object>> properties = new ArrayList<>();

    @Test
    void completion_hasEachAttributeOfEachPolicy() throws IOException {
        add("reknit.enabled", Boolean.class.getName(), "Whether policies act at all.", true);
        add(
                "reknit.compatibility",
                Compatibility.class.getName(),
                "The library whose defaults apply. With resilience4j, the properties under resilience4j are read too.",
                "none");
        add("reknit.overrides.order", String.class.getName(), "All policies, outermost first.", null);
        addPolicies("reknit.configs.default.", "");
        addPolicies("reknit.overrides.", " Overrides all annotations.");
        add("reknit.configs", NAMED, "Named configurations, which @Configured selects.", null);
        add("reknit.web.rejections", Boolean.class.getName(), "Whether unhandled rejections become 429 and 503.", true);
        add(
                "reknit.jdbc.atomic",
                Boolean.class.getName(),
                "Whether the rows of each DataSource commit together with durable objects.",
                true);
        add(
                "reknit.jdbc.commit-timeout",
                Duration.class.getName(),
                "The time limit for the commit of an atomic call.",
                "30s");
        add("reknit.jdbc.create-tables", Boolean.class.getName(), "Whether Reknit creates its tables.", true);
        add(
                "reknit.locks.data-source",
                String.class.getName(),
                "The DataSource bean for locks; the primary one by default.",
                null);
        add(
                "reknit.methods",
                MAP,
                "Settings of single methods and classes, such as \"[com.acme.Mirror/fetch]\".",
                null);
        add(
                "reknit.stores",
                MAP,
                "Stores of durable objects by name: folder, encryption, on-failure and others.",
                null);
        add("reknit.locks.type", String.class.getName(), "Where locks are: folder, jdbc, or another type.", null);
        add("reknit.locks.folder", String.class.getName(), "The folder of locks.", null);
        add("reknit.metrics.enabled", Boolean.class.getName(), "Whether metrics are exported.", true);
        add("reknit.metrics.successes", Boolean.class.getName(), "Whether calls that succeed at once count.", true);
        add("reknit.metrics.tags", MAP.replace("Object", "String"), "Tags of all meters.", null);
        add("reknit.events.size", Integer.class.getName(), "How many events the endpoint reknitevents keeps.", 200);
        add(
                "reknit.weaving.check",
                ReknitProperties.Check.class.getName(),
                "How to handle annotated beans that are not woven.",
                "fail");
        add(
                "reknit.transactions",
                ReknitProperties.Transactions.class.getName(),
                "Whether each attempt of a @Transactional method has a transaction, or all share one.",
                "per-attempt");
        add(
                "reknit.health.breakers",
                "java.util.List<java.lang.String>",
                "Circuit breakers that make the application DOWN while they are open.",
                null);
        add(
                "reknit.cloud",
                NAMED,
                "Circuit breakers of Spring Cloud by their ids: circuit-breaker.delay and others.",
                null);
        add("reknit.tracing.enabled", Boolean.class.getName(), "Whether guarded calls are traced.", true);
        add("reknit.tracing.spans", Tracing.Spans.class.getName(), "Which calls have spans.", "retried");
        for (String each : Stores.words(null)) {
            add(
                    "reknit.stores.default." + RuntimeKeys.kebab(each),
                    String.class.getName(),
                    "Of the default store.",
                    null);
        }
        add("reknit.stores.default.backup.to", String.class.getName(), "Where its backups are kept.", null);
        add("reknit.stores.default.ship.to", String.class.getName(), "The place that it is shipped to.", null);
        add("management.health.reknit.enabled", Boolean.class.getName(), "Whether health includes Reknit.", true);
        for (String each : List.of("management.endpoint.reknit.", "management.endpoint.reknitevents.")) {
            add(each + "access", Access.class.getName(), "What the endpoint permits.", "read-only");
            add(each + "show-values", Show.class.getName(), "Whether texts are shown that may have secrets.", "never");
            add(each + "roles", "java.util.List<java.lang.String>", "Who is authorized for show-values.", null);
        }
        String metadata = properties.stream()
                .map(Json::of)
                .collect(Collectors.joining(
                        ",\n",
                        "{\"properties\": [\n",
                        "\n],\n\"hints\": [{\"name\": \"reknit.methods.keys\", \"values\": [], \"providers\": "
                                + "[{\"name\": \"class-reference\"}]}]}\n"));

        if (Boolean.getBoolean("reknit.write")) {
            Files.writeString(FILE, metadata);
            NamedConfigurationSource.write();
        }
        // Rewording an annotation's javadoc need not regenerate the file.
        String descriptions = "\"description\":\"([^\"\\\\]|\\\\.)*+\"";
        assertThat(Files.readString(FILE).replaceAll(descriptions, ""))
                .as(HOW)
                .isEqualTo(metadata.replaceAll(descriptions, ""));
        assertThat(Files.readString(FILE))
                .contains("The maximum number of retries after the first attempt")
                .doesNotContain("{@", "\"description\":\"@");
    }

    /** An IDE completes the keys of a map's values from the properties of their class, which Spring must bind too. */
    @Test
    void namedConfiguration_hasEachAttributeOfTheCallPolicies() {
        for (Class<? extends Annotation> policy : NamedConfigurationSource.POLICIES) {
            assertThat(NamedConfiguration.class.getRecordComponents())
                    .filteredOn(each -> each.getName().equalsIgnoreCase(policy.getSimpleName()))
                    .flatExtracting(each -> List.of(each.getType().getRecordComponents()))
                    .map(each -> ((RecordComponent) each).getName())
                    .as(HOW)
                    .hasSameElementsAs(RuntimeKeys.attributes(policy));
        }
        Binder binder = new Binder(
                new MapConfigurationPropertySource(Map.of("reknit.configs.bank.circuit-breaker.delay", "2s")));

        assertThat(binder.bind("reknit.configs", Bindable.mapOf(String.class, NamedConfiguration.class))
                        .get()
                        .get("bank")
                        .circuitBreaker()
                        .delay())
                .hasSeconds(2);
    }

    private static final String HOW = "To regenerate it, run this test with -Dreknit.write=true";
    private static final String NAMED = "java.util.Map<java.lang.String," + NamedConfiguration.class.getName() + ">";

    private static final String MAP = "java.util.Map<java.lang.String, java.lang.Object>";

    private void addPolicies(String prefix, String scope) {
        Environment.system().configuration().policies().all().forEach((name, annotation) -> {
            String policy = prefix + RuntimeKeys.kebab(name) + ".";
            add(policy + "enabled", Boolean.class.getName(), "Whether @" + name + " is enabled.", true);
            if (annotation == Retry.class) {
                add(policy + "max-attempts", Integer.class.getName(), NamedConfigurationSource.ATTEMPTS + scope, 4);
            }
            for (String each : PolicyOptions.flags(name)) {
                add(
                        policy + RuntimeKeys.kebab(each),
                        Boolean.class.getName(),
                        NamedConfigurationSource.FLAGS.get(each) + scope,
                        false);
            }
            Arrays.stream(annotation.getDeclaredMethods())
                    .sorted(Comparator.comparing(Method::getName))
                    .forEach(each -> add(
                            policy + RuntimeKeys.kebab(each.getName()),
                            type(each),
                            NamedConfigurationSource.description(each) + scope,
                            value(each)));
        });
    }

    private void add(String name, String type, String description, Object value) {
        Map<String, Object> property = new LinkedHashMap<>();
        property.put("name", name);
        property.put("type", type);
        property.put("description", description);
        if (value != null) {
            property.put("defaultValue", value);
        }
        properties.add(property);
    }

    private static String type(Method attribute) {
        Class<?> type = attribute.getReturnType();
        if (attribute.isAnnotationPresent(InUnit.class)) {
            return Duration.class.getName();
        }
        if (type.isArray()) {
            return "java.util.List<" + type.getComponentType().getName() + ">";
        }
        return java.lang.invoke.MethodType.methodType(type).wrap().returnType().getName();
    }

    /** Returns the default to show. Durations have none, because the annotation gives them without a unit. */
    private static Object value(Method attribute) {
        Object value = attribute.getDefaultValue();
        boolean plain = value instanceof Number || value instanceof Boolean || value instanceof Enum<?>;
        if (!plain || attribute.isAnnotationPresent(InUnit.class)) {
            return null;
        }
        return value instanceof Enum<?> constant ? constant.name() : value;
    }
}
