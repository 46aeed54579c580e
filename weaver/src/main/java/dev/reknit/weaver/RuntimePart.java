package dev.reknit.weaver;

import dev.reknit.weaver.model.ClassIndex;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** An artifact of the runtime, which is also a Java module. Each part depends on the parts declared before it. */
public enum RuntimePart {
    /** Call policies, such as retries and timeouts. */
    POLICIES("policies", "dev/reknit/runtime/Woven", "dev/reknit/runtime/"),
    /** Rollback of objects in memory. */
    STATE("state", "dev/reknit/runtime/state/CheckpointGate", "dev/reknit/runtime/state/"),
    /** Durable objects, which survive a crash. */
    DURABLE(
            "durable",
            "dev/reknit/runtime/durable/DurableGate",
            "dev/reknit/runtime/encoding/",
            "dev/reknit/runtime/journal/",
            "dev/reknit/runtime/atomic/",
            "dev/reknit/runtime/durable/"),
    /** The whole runtime, for applications that do not choose a part. */
    ALL("runtime", "dev/reknit/runtime/all/RuntimeOpener");

    private final String name;

    /** The internal name of a class whose presence shows that this part is on a class path. */
    private final String witness;

    private final List<String> packages;

    RuntimePart(String name, String witness, String... packages) {
        this.name = name;
        this.witness = witness;
        this.packages = List.of(packages);
    }

    /** Returns the Maven artifact ID. */
    public String artifact() {
        return "reknit-" + name;
    }

    /** Returns the Java module name. */
    public String module() {
        return "dev.reknit." + name;
    }

    /** Returns the modules that this part adds to those of the parts before it. */
    public List<String> ownModules() {
        return this == DURABLE
                ? List.of("dev.reknit.store", "dev.reknit.backup", "dev.reknit.shipping", module())
                : List.of(module());
    }

    /** Returns the modules that include this part: its own and those of the later parts. */
    Set<String> modulesWithIt() {
        return Arrays.stream(values())
                .filter(each -> each.compareTo(this) >= 0)
                .map(RuntimePart::module)
                .collect(Collectors.toSet());
    }

    /** Whether this part is on a class path. */
    public boolean isOn(ClassIndex classPath) {
        return classPath.find(witness).isPresent();
    }

    /** Returns whether woven classes need any part. A record that only copies a set or map needs none. */
    public static boolean isAnyNeededBy(Collection<byte[]> classFiles) {
        return classFiles.stream()
                .anyMatch(each -> new String(each, StandardCharsets.ISO_8859_1).contains(POLICIES.packages.get(0)));
    }

    /** Returns the part that woven classes need, judging by the names in their class files. */
    public static RuntimePart neededBy(Collection<byte[]> classFiles) {
        RuntimePart needed = POLICIES;
        for (byte[] each : classFiles) {
            String text = new String(each, StandardCharsets.ISO_8859_1);
            for (RuntimePart part : values()) {
                if (part.compareTo(needed) > 0 && part.packages.stream().anyMatch(text::contains)) {
                    needed = part;
                }
            }
        }
        return needed;
    }
}
