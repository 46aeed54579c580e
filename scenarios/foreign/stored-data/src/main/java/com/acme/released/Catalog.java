package com.acme.released;

import dev.reknit.Checkpointed;
import dev.reknit.Journaled;
import dev.reknit.Key;
import dev.reknit.runtime.durable.Checkpoints;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** Has the state that release 5b2a88de added: recovered final fields, constant comparators and more JDK types. */
@Checkpointed(name = "catalog", recoverFinals = true)
final class Catalog {
    private static final Comparator<String> SHORTEST = Comparator.comparingInt(String::length);
    private static final Comparator<String> LONGEST =
            Comparator.comparingInt(String::length).reversed();

    @Key
    private final String name;

    /** The file exists only while the fixture is written. */
    private final String edition = Files.exists(Path.of("outage")) ? "first" : "not recovered";

    private final List<Set<String>> indexes = new ArrayList<>();
    private final List<Object> values = new ArrayList<>();

    Catalog(String name) {
        this.name = name;
    }

    static String list() {
        return Checkpoints.keys(Catalog.class).stream()
                .map(key -> Checkpoints.get(Catalog.class, key).describe())
                .collect(Collectors.joining("\n"));
    }

    @Journaled
    int add(String title) throws IOException {
        if (indexes.isEmpty()) {
            indexes.add(new TreeSet<>(SHORTEST));
            indexes.add(new TreeSet<>(SHORTEST.reversed()));
            indexes.add(new TreeSet<>(LONGEST));
            values.addAll(JdkValues.create());
        }
        indexes.forEach(each -> each.add(title));
        return indexes.get(0).size();
    }

    @Checkpointed(readOnly = true)
    String describe() {
        StringBuilder text = new StringBuilder(name + " " + edition + " " + indexes);
        values.forEach(each -> text.append('\n').append(JdkValues.describe(each)));
        return text.toString();
    }
}
