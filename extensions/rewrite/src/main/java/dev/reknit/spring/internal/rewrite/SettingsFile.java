package dev.reknit.spring.internal.rewrite;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openrewrite.SourceFile;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

/** Finds the keys of Resilience4j's instances in a YAML or properties file, and adds comments to them. Immutable. */
final class SettingsFile {
    private static final String ROOT = "resilience4j";
    private static final int NAME = 3;
    private static final int MAX_DEPTH = 8;
    private static final Pattern ELEMENT = Pattern.compile("(?<=\\[)[^]]++|[^.\\[\\]]++");

    /** A comment, or a property with its continuation lines. */
    private static final Pattern PROPERTY = Pattern.compile("(?m)^\uFEFF?[ \\t]*+(?:[#!].*+"
            + "|((?:[^\\s=:\\\\]|\\\\.)++)[ \\t]*+[=:]?((?:[^\\\\\\r\\n]++|\\\\\\R|\\\\.)*+))");

    private static final Pattern SEPARATOR_BEFORE = Pattern.compile("(?m)^[#!]---\\s*\\z");

    private final String text;
    private final boolean yaml;
    final List<Key> keys = new ArrayList<>();

    /**
     * An instance or a configuration, or one of its keys.
     *
     * @param module the uniform name of the module, such as {@code ratelimiter}
     * @param name the name of the instance as it is written
     * @param attribute the uniform key; empty for the instance itself
     * @param start where the key begins in the text
     * @param end where a property ends
     */
    record Key(String module, String name, String attribute, String value, int start, int end) {}

    private SettingsFile(String text, boolean yaml) {
        this.text = text;
        this.yaml = yaml;
        if (!text.toLowerCase(Locale.ROOT).contains(ROOT)) {
            return;
        }
        if (yaml) {
            readYaml();
        } else {
            PROPERTY.matcher(text)
                    .results()
                    .filter(each -> each.group(1) != null)
                    .forEach(each -> add(elements(each.group(1)), each.group(2), each.start(1), each.end()));
        }
    }

    static boolean isSettings(SourceFile file) {
        return file.getSourcePath().toString().matches(".*\\.(ya?ml|properties)");
    }

    static SettingsFile of(SourceFile file) {
        return new SettingsFile(
                SourceText.of(file), !file.getSourcePath().toString().endsWith(".properties"));
    }

    /** Returns the letters and digits by which Spring compares names. */
    static String uniform(String name) {
        return name.replaceAll("\\P{Alnum}", "").toLowerCase(Locale.ROOT);
    }

    private void readYaml() {
        try {
            // The placeholders of Maven's filter, such as @project.version@, are not valid YAML.
            for (Node each : new Yaml().composeAll(new StringReader(text.replace('@', '_')))) {
                readYaml(each, List.of(), 0);
            }
        } catch (YAMLException template) {
            keys.clear();
        }
    }

    /** The depth is limited, because an alias can form a cycle. */
    private void readYaml(Node node, List<String> parent, int depth) {
        if (!(node instanceof MappingNode mapping) || depth > MAX_DEPTH) {
            return;
        }
        for (NodeTuple each : mapping.getValue()) {
            if (each.getKeyNode() instanceof ScalarNode key) {
                List<String> path = key.getValue().equals("<<")
                        ? parent
                        : Stream.concat(parent.stream(), elements(key.getValue()).stream())
                                .toList();
                int start = text.offsetByCodePoints(0, key.getStartMark().getIndex());
                add(path, each.getValueNode() instanceof ScalarNode value ? value.getValue() : "", start, start);
                readYaml(each.getValueNode(), path, depth + 1);
            }
        }
    }

    private static List<String> elements(String key) {
        return ELEMENT.matcher(key).results().map(MatchResult::group).toList();
    }

    private void add(List<String> path, String value, int start, int end) {
        if (path.size() > NAME
                && uniform(path.get(0)).equals(ROOT)
                && uniform(path.get(2)).matches("instances|configs|backends|limiters")) {
            String attribute = path.size() > NAME + 1 ? uniform(path.get(NAME + 1)) : "";
            keys.add(new Key(uniform(path.get(1)), path.get(NAME), attribute, value.strip(), start, end));
        }
    }

    /**
     * Returns the text with each comment that it lacks on a line of its own, at its key.
     *
     * @param comments the key of each comment
     */
    String commented(Map<String, Key> comments) {
        String newline = SourceText.newline(text);
        Map<Integer, String> inserted = new TreeMap<>(Collections.reverseOrder());
        comments.forEach((comment, key) -> {
            if (text.contains(comment)) {
                return;
            }
            int line = Math.max(text.lastIndexOf('\n', key.start) + 1, text.startsWith("\uFEFF") ? 1 : 0);
            if (!yaml && SEPARATOR_BEFORE.matcher(text).region(0, line).find()) {
                // Spring disregards a separator of documents that a comment follows, or one of its own kind precedes.
                String prefix = text.substring(key.end).stripLeading().startsWith("#---") ? "! " : "# ";
                inserted.merge(key.end, newline + prefix + comment, String::concat);
            } else {
                String indent = text.substring(line, key.start).replaceFirst("\\S.*", "");
                inserted.merge(line, indent + "# " + comment + newline, String::concat);
            }
        });
        StringBuilder edited = new StringBuilder(text);
        inserted.forEach(edited::insert);
        return edited.toString();
    }
}
