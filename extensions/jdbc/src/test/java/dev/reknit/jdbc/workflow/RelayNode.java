package dev.reknit.jdbc.workflow;

import dev.reknit.jdbc.WovenClasses;
import dev.reknit.runtime.Environment;
import dev.reknit.workflow.Workflows;
import java.io.IOException;
import java.util.Map;
import java.util.function.Consumer;

/** Serves the earlier workflows until its input ends. It runs on the jars of a release. */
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

    public static void main(String[] arguments) throws IOException {
        share(Environment.system(), arguments[0]);
        Consumer<String> relay = make("EarlierRelay");
        try (Workflows.Serving serving = Workflows.serve(relay)) {
            relay.accept("early");
            relay.accept("late");
            Workflows.send("leg", "early", "baton", "plain");
            int unused = System.in.read();
        }
    }
}
