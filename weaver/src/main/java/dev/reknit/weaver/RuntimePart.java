package dev.reknit.weaver;

import dev.reknit.weaver.model.ClassIndex;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** An artifact of the runtime, which is a module as well. Each brings those before it. */
public enum RuntimePart {
    /** Policies about calls. */
    POLICIES("policies", "dev/reknit/runtime/Woven", "dev/reknit/runtime/"),
    /** Objects that are put back. */
    STATE("state", "dev/reknit/runtime/state/CheckpointGate", "dev/reknit/runtime/state/"),
    /** Objects that survive a crash. */
    DURABLE(
            "durable",
            "dev/reknit/runtime/durable/DurableGate",
            "dev/reknit/runtime/encoding/",
            "dev/reknit/runtime/journal/",
            "dev/reknit/runtime/atomic/",
            "dev/reknit/runtime/durable/"),
    /** What applications name that do not choose. */
    ALL("runtime", "dev/reknit/runtime/all/RuntimeOpener");

    private final String name;
    private final String witness;
    private final List<String> packages;

    RuntimePart(String name, String witness, String... packages) {
        this.name = name;
        this.witness = witness;
        this.packages = List.of(packages);
    }

    /** What a pom names. */
    public String artifact() {
        return "reknit-" + name;
    }

    /** What a module declaration names. */
    public String module() {
        return "dev.reknit." + name;
    }

    /** Returns the modules that this part adds to those of the parts before it. */
    public List<String> ownModules() {
        return this == DURABLE
                ? List.of("dev.reknit.store", "dev.reknit.backup", "dev.reknit.shipping", module())
                : List.of(module());
    }

    /** The modules that bring this part. */
    Set<String> modulesWithIt() {
        return Arrays.stream(values())
                .filter(each -> each.compareTo(this) >= 0)
                .map(RuntimePart::module)
                .collect(Collectors.toSet());
    }

    /** Whether the classes of a project see it. */
    public boolean isOn(ClassIndex classPath) {
        return classPath.find(witness).isPresent();
    }

    /** The part that woven classes need, by the names in their class files. */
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
