package dev.reknit.runtime.config;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a test away from the application's folders, databases, clusters, backups and sites.
 *
 * @hidden Internal; not part of the API.
 */
public final class TestSettings {
    private static final String TYPE = "type";

    /** The properties by which a test names the server of a store or of the locks. */
    private static final List<String> SERVERS = List.of(TYPE, "url", "dataSource", "members");

    /** Recognizes the settings of a test among those of a framework. Null unless this JVM runs tests. */
    private static volatile @Nullable Predicate<Setting> ofFramework;

    private TestSettings() {}

    /** Notes that this JVM runs tests. */
    public static void beginTests() {
        if (ofFramework == null) {
            ofFramework = _ -> false;
        }
    }

    /** Returns whether this JVM runs tests. */
    public static boolean areRunning() {
        return ofFramework != null;
    }

    /** Tells the running tests which of a framework's settings they have made. */
    public static void recognize(Predicate<Setting> isOfTest) {
        ofFramework = isOfTest;
    }

    /** Returns whether a running test has made a setting. */
    public static boolean isOfRunningTest(Setting setting) {
        Predicate<Setting> framework = ofFramework;
        return setting.isOfJvm() || (framework != null && framework.test(setting));
    }

    /**
     * Returns the settings of a store or of the locks, by property, without the locations that the application has
     * configured. The type is {@code folder} unless the test has named a server.
     */
    public static Map<String, Setting> of(Map<String, Setting> configured, Predicate<Setting> isOfTest) {
        Map<String, Setting> visible = new HashMap<>(configured);
        Predicate<String> isOwn = property -> {
            Setting setting = configured.get(property);
            return setting != null && isOfTest.test(setting);
        };
        boolean hasServer = SERVERS.stream().anyMatch(isOwn);
        configured.forEach((property, setting) -> {
            if (isOfTest.test(setting)) {
                return;
            }
            switch (property) {
                case "folder", "url", "dataSource", "members", "ship.quorum" -> visible.remove(property);
                // An empty target switches its feature off, so that the feature's other properties are allowed.
                case "backup.to", "ship.to" -> visible.put(property, new Setting(setting.key(), "", setting.origin()));
                case "user", "password", "driver", "member" -> {
                    if (!isOwn.test(property.equals("member") ? "members" : "url")) {
                        visible.remove(property);
                    }
                }
                case TYPE ->
                    visible.put(TYPE, hasServer ? setting : new Setting(setting.key(), "folder", setting.origin()));
                default -> {}
            }
        });
        return visible;
    }

    /** Returns whether the result of {@link #of} has a location, which the test has therefore named. */
    public static boolean hasLocation(Map<String, Setting> visible) {
        Setting type = visible.get(TYPE);
        return visible.containsKey("folder")
                || (type != null && !type.value().strip().equals("folder"));
    }
}
