package dev.reknit.libraries.image;

import static org.assertj.core.api.Assertions.assertThat;

import dev.reknit.runtime.client.Getter;
import dev.reknit.weaver.project.FileTrees;
import java.io.IOException;
import java.io.Serializable;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Compares the metadata for native images in the runtime's jars with their code. */
class ShippedMetadataTest {
    private static final List<String> MODULES = List.of(
            "annotations",
            "runtime/policies",
            "runtime/state",
            "runtime/store",
            "runtime/backup",
            "runtime/shipping",
            "runtime/durable");

    /** The sources, by the names of their classes. */
    private static final Map<String, String> SOURCES = new TreeMap<>();

    private static final List<String> PARTS = new ArrayList<>();
    private static final List<JsonNode> ENTRIES = new ArrayList<>();
    private static final Set<String> REFLECTED = new TreeSet<>();
    private static final Set<String> PROXIED = new TreeSet<>();
    private static final Set<String> SERIALIZED = new TreeSet<>();

    @BeforeAll
    static void read() throws IOException {
        for (String module : MODULES) {
            for (Map.Entry<String, Path> each :
                    FileTrees.list(Path.of("../../..", module, "src/main")).entrySet()) {
                String name = each.getKey();
                if (name.endsWith(".java")) {
                    SOURCES.put(
                            name.replaceAll("^java/|\\.java$", "").replace('/', '.'),
                            Files.readString(each.getValue()));
                } else if (name.endsWith(".Services")) {
                    Files.readAllLines(each.getValue()).stream()
                            .filter(line -> line.matches("\\w.*"))
                            .forEach(PARTS::add);
                } else if (name.matches(".*/(reflect-config|serialization-config|reachability-metadata).json")) {
                    JsonNode file = new ObjectMapper().readTree(each.getValue().toFile());
                    Set<String> names =
                            name.contains("/reflect-") ? REFLECTED : name.contains("/serial") ? SERIALIZED : PROXIED;
                    for (JsonNode entry :
                            file.isArray() ? file : file.path(names == PROXIED ? "reflection" : "types")) {
                        ENTRIES.add(entry);
                        names.add(nameOf(entry));
                    }
                }
            }
        }
    }

    private static String nameOf(JsonNode entry) {
        return (entry.has("name") ? entry.path("name") : entry.at("/type/proxy/0")).asString();
    }

    @Test
    void namedClassesAndMembers_exist() throws Exception {
        assertThat(ENTRIES).isNotEmpty();
        for (JsonNode entry : ENTRIES) {
            String condition = entry.at("/condition/typeReachable")
                    .asString(entry.at("/condition/typeReached").asString("java.lang.Object"));
            if (nameOf(entry).startsWith("dev.reknit.")) {
                assertThat(exists(nameOf(entry))).as("%s exists", nameOf(entry)).isTrue();
            }
            if (!condition.matches("(dev.reknit|com.github.benmanes).*") && !exists(condition)) {
                continue; // an optional library, or a newer JDK
            }
            load(condition);
            Class<?> type = load(nameOf(entry));
            for (JsonNode each : entry.path("fields")) {
                assertThat(type).hasDeclaredFields(each.path("name").asString());
            }
            List<String> declared = Stream.concat(
                            Stream.of(type.getDeclaredMethods()), Stream.of(type.getDeclaredConstructors()))
                    .map(each -> (each instanceof Method ? each.getName() : "<init>")
                            + Stream.of(each.getParameterTypes())
                                    .map(Class::getTypeName)
                                    .toList())
                    .toList();
            for (JsonNode each : entry.path("methods")) {
                List<String> parameters = new ArrayList<>();
                each.path("parameterTypes").forEach(parameter -> parameters.add(parameter.asString()));
                assertThat(declared)
                        .as(type.getName())
                        .contains(each.path("name").asString() + parameters);
            }
        }
    }

    @Test
    void parts_areRegistered() throws Exception {
        assertThat(REFLECTED).containsAll(PARTS);
        for (String each : REFLECTED) {
            Class<?> parent =
                    each.startsWith("com.github.benmanes") ? load(each).getSuperclass() : null;
            if (parent != null && parent.getClassLoader() != null) {
                assertThat(REFLECTED)
                        .as("Caffeine finds inherited fields by name")
                        .contains(parent.getName());
            }
        }
    }

    @Test
    void classesNamedInCode_areRegistered() {
        Pattern literal = Pattern.compile("Class\\.forName\\(\\s*\"([\\w.$]+)\"");

        assertThat(SOURCES.values().stream()
                        .flatMap(each -> literal.matcher(each).results())
                        .map(each -> each.group(1)))
                .isNotEmpty()
                .isSubsetOf(REFLECTED);
    }

    @Test
    void classesThatFindTheirOwnFields_areRegistered() {
        assertThat(classesWith("findVarHandle\\(|FieldUpdater\\.newUpdater\\("))
                .isSubsetOf(REFLECTED.stream()
                        .map(each -> each.replaceFirst("\\$.*", ""))
                        .toList());
    }

    @Test
    void wrappersOfTheJdk_canBeUnwrappedBySerialization() {
        assertThat(Stream.of(Collections.class.getNestMembers())
                        .filter(Serializable.class::isAssignableFrom)
                        .map(Class::getName))
                .isNotEmpty()
                .isSubsetOf(SERIALIZED);
    }

    @Test
    void annotations_canBeReadAndConfigured() {
        assertThat(classesWith("(?s)package dev.reknit(.preset)?;.*\npublic @interface "))
                .isSubsetOf(REFLECTED)
                .isSubsetOf(PROXIED);
    }

    @Test
    void ownersOfGetters_areRegistered() throws Exception {
        Set<Object> owners = new TreeSet<>();
        for (String each : classesWith("\\bGetter\\.(of|byKey)\\(")) {
            for (Class<?> member : load(each).getNestMembers()) {
                collectFromFields(member, null, owners);
            }
        }

        assertThat(owners).contains("java.net.http.HttpHeaders").isSubsetOf(REFLECTED);
    }

    /** Finds the getters in constants, also inside records and lambdas. */
    private static void collectOwners(@Nullable Object value, Set<Object> owners) throws Exception {
        if (value instanceof Getter) {
            Field names = Getter.class.getDeclaredField("owners");
            names.setAccessible(true);
            owners.addAll((List<?>) names.get(value));
        } else if (value instanceof Collection<?> all) {
            collectOwners(all.toArray(), owners);
        } else if (value instanceof Object[] all) {
            for (Object each : all) {
                collectOwners(each, owners);
            }
        } else if (value != null && value.getClass().getName().startsWith("dev.reknit.")) {
            collectFromFields(value.getClass(), value, owners);
        }
    }

    private static void collectFromFields(Class<?> type, @Nullable Object object, Set<Object> owners) throws Exception {
        for (Field each : type.getDeclaredFields()) {
            if (Modifier.isStatic(each.getModifiers()) == (object == null)) {
                each.setAccessible(true);
                collectOwners(each.get(object), owners);
            }
        }
    }

    private static List<String> classesWith(String regex) {
        Pattern pattern = Pattern.compile(regex);
        List<String> found = SOURCES.keySet().stream()
                .filter(each -> pattern.matcher(SOURCES.get(each)).find())
                .toList();
        assertThat(found).isNotEmpty();
        return found;
    }

    private static boolean exists(String name) {
        return ClassLoader.getSystemResource(name.replace('.', '/') + ".class") != null;
    }

    private static Class<?> load(String name) throws ClassNotFoundException {
        return Class.forName(name, false, ShippedMetadataTest.class.getClassLoader());
    }
}
