package dev.reknit.manual;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.reknit.runtime.Environment;
import dev.reknit.runtime.config.Configuration;
import dev.reknit.runtime.config.Inputs;
import dev.reknit.runtime.config.StorageKeys;
import dev.reknit.runtime.store.Stores;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Properties;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Each respelling of a documented key of a store has the effect of that key, or keeps the store from opening. */
class RespeltKeysTest {
    private static final String PREFIX = "reknit.store.default.";
    private static final String VALUE = "hush";
    private static final int RANDOM_EDITS = Boolean.getBoolean("reknit.slow") ? 50 : 4;

    private final Set<String> known = new TreeSet<>(Stores.words(null));

    @TempDir
    Path folder;

    enum Source {
        FILE,
        PROPERTY,
        VARIABLE
    }

    RespeltKeysTest() {
        known.addAll(StorageKeys.OF_PARTS);
    }

    private static Set<String> documented() {
        Page page = Page.of("reference/properties.md");
        Set<String> all = new TreeSet<>(page.section("Stores").names());
        Map.of("Backups", "backup.", "Log shipping", "ship.", "Workflows", "workflows.")
                .forEach((section, part) -> page.section(section).names().forEach(each -> all.add(part + each)));
        return all;
    }

    @Test
    void documentedKeys_areThoseThatAStoreAccepts() {
        assertThat(documented()).isEqualTo(known);
    }

    @ParameterizedTest
    @EnumSource
    void respeltKey_hasItsEffectOrIsRefused(Source source) throws IOException {
        long seed = Long.getLong("reknit.seed", 1);
        System.out.println("reknit.seed=" + seed);
        Random random = new Random(seed);
        for (String property : documented()) {
            String right = source == Source.VARIABLE ? variable(PREFIX + property) : PREFIX + property;
            for (String variant : variants(right, property, random)) {
                Configuration configuration = configuration(source, Map.of(variant, VALUE));
                Throwable refusal = catchThrowable(() -> check(configuration, "default"));
                if (refusal == null) {
                    // Without its last letter, members is another key, which is then refused for lack of the list.
                    assertThat(configuration.named(PREFIX, known, null).keySet())
                            .as(variant)
                            .singleElement()
                            .isIn(property, property.equals("members") ? "member" : property);
                } else {
                    assertThat(variant).isNotEqualTo(right);
                    assertThat(refusal)
                            .isInstanceOf(IllegalArgumentException.class)
                            .hasMessageContaining(variant)
                            .hasMessageNotContaining(VALUE);
                }
            }
        }
    }

    private static List<String> variants(String right, String property, Random random) {
        String key = PREFIX + property;
        String kebab = property.replaceAll("([A-Z])", "-$1").toLowerCase(Locale.ROOT);
        List<String> all = new ArrayList<>(List.of(
                right,
                key,
                "reknit." + property,
                variable("reknit." + property),
                key.replace('.', '/'),
                key.replace('.', '_'),
                key.replace('.', '-'),
                key.toLowerCase(Locale.ROOT),
                key.toUpperCase(Locale.ROOT),
                variable(key),
                variable(PREFIX + kebab),
                PREFIX + kebab,
                "reknit.stores.default." + kebab,
                variable("reknit.stores.default." + kebab)));
        for (int i = 0; i < RANDOM_EDITS; i++) {
            int at = random.nextInt(right.length() - 1);
            char letter = right.charAt(at);
            String before = right.substring(0, at);
            String after = right.substring(at + 1);
            all.add(before + after);
            all.add(before + after.charAt(0) + letter + after.substring(1));
            all.add(before + (Character.isLetter(letter) ? (char) (letter ^ ' ') : "/_-.".charAt(i % 4)) + after);
        }
        return all;
    }

    private static String variable(String key) {
        return key.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
    }

    @ParameterizedTest
    @CsvSource({
        "FILE, default, com.acme.Foo/bar/Retry/maxRetrys=1",
        "FILE, default, reknit.store.archive.encryption=file:keys",
        "FILE, default, reknit.store.archive.type=mine reknit.store.archive.bucket=b",
        "FILE, shard1, reknit.store.shard2.folder=b reknit.store.shard10.folder=c",
        "FILE, order, reknit.store.order.folder=a reknit.store.orders.folder=b reknit.store.orders.encryption=none",
        "PROPERTY, default, reknit.seed=1 reknit.agent.state=on reknit.stress=1 reknit.locks.type=folder",
        "VARIABLE, default, REKNIT_STORE_SERVICE_HOST=a REKNIT_STORE_PORT=b REKNIT_JAVA=c STORE_URL=d",
        "VARIABLE, default, REKNIT_STORE_DEFAULT_ENCRYPTION=env:REKNIT_STORE_DEFAULT_KEYS REKNIT_STORE_DEFAULT_KEYS=a",
        "PROPERTY, default, reknit.slow=true reknit.cluster.release=a reknit.test.folder=b",
        "VARIABLE, alpha, REKNIT_STORE_CHARLIE_BACKUP_ON_SHUTDOWN=on",
        "VARIABLE, orders, REKNIT_STORE_ORDERS_FOLDER=a REKNIT_STORE_ORDERS_EU_FOLDER=b"
    })
    void settingsOfOthers_areAccepted(Source source, String store, String settings) throws IOException {
        Map<String, String> values = new HashMap<>();
        for (String each : settings.split(" ", -1)) {
            values.put(each.split("=", 2)[0], each.split("=", 2)[1]);
        }
        Configuration configuration = configuration(source, values);

        assertThatCode(() -> check(configuration, store)).doesNotThrowAnyException();
    }

    @Test
    void variableWithoutAStore_isRefused_unlessASettingHasItsValue() throws IOException {
        Map<String, String> unnamed = Map.of("REKNIT_STORE_BACKUP_TO", "copies");
        assertThatThrownBy(() -> check(configuration(Source.VARIABLE, unnamed), "default"))
                .hasMessageContaining("REKNIT_STORE_DEFAULT_");
        Map<String, String> variables = Map.of("REKNIT_FOLDER", "data");
        assertThatThrownBy(() -> check(configuration(Source.VARIABLE, variables), "default"))
                .hasMessageContaining("Write REKNIT_STORE_DEFAULT_FOLDER");

        Files.writeString(folder.resolve("reknit.properties"), PREFIX + "folder = data");
        check(configuration(Source.VARIABLE, variables), "default");
    }

    @Test
    void fileInYaml_isRefused_butUnusualEncodingsAreRead() throws IOException {
        Path file = folder.resolve("reknit.properties");
        Files.writeString(file, "reknit:\n  stores:\n    default:\n      encryption: file:keys\n");
        assertThatThrownBy(() -> check(configuration(Source.PROPERTY, Map.of()), "default"))
                .hasMessageContainingAll("reknit.properties:1", PREFIX);

        Files.writeString(file, "\u00a0" + PREFIX + "folder\u00a0= data\n", StandardCharsets.UTF_16);
        Configuration configuration = configuration(Source.PROPERTY, Map.of());
        check(configuration, "default");
        assertThat(configuration.named(PREFIX, known, null)).containsOnlyKeys("folder");
    }

    private void check(Configuration configuration, String store) {
        configuration.checkKeys("store " + store, "reknit.store." + store + ".", known, null);
    }

    private Configuration configuration(Source source, Map<String, String> values) throws IOException {
        Path file = folder.resolve("reknit.properties");
        Properties properties = new Properties();
        if (source == Source.FILE) {
            Files.write(
                    file,
                    values.entrySet().stream()
                            .map(each -> each.getKey() + " = " + each.getValue())
                            .toList());
        } else if (source == Source.PROPERTY) {
            properties.putAll(values);
        }
        Inputs inputs = new Inputs(() -> properties, source == Source.VARIABLE ? values : Map.of(), file);
        return new Configuration(inputs, Environment.system().configuration()::policies, event -> {}, change -> {});
    }
}
