package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import java.util.Map;
import java.util.function.Consumer;

/** Sets up a process that serves the workflows of a shared store. */
final class RelayNode {
    private RelayNode() {}

    static void share(Environment environment, String url) {
        Map.of("type", "jdbc", "url", url, "name", "shared", "shared", "on", "lease", "1h")
                .forEach((word, value) -> environment.configuration().set("reknit.store.default." + word, value));
    }

    @SuppressWarnings("unchecked")
    static Consumer<String> make(String name) {
        return WovenClasses.make(Consumer.class, name);
    }
}
