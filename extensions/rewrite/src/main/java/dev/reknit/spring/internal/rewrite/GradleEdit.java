package dev.reknit.spring.internal.rewrite;

import dev.reknit.spring.internal.rewrite.GradleBlocks.Block;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.openrewrite.SourceFile;

/**
 * Edits one Gradle script, in a syntax that Groovy and Kotlin share. It removes only statements that declare exactly one
 * artifact. Any other declaration stays, and the start then warns of the old library.
 */
final class GradleEdit {
    private static final Pattern DECLARATION = Pattern.compile("""
            (?xm) (?<=^|[{;]) (?<indent>[\\ \\t]*+) (?<statement> (?<configuration>\\w++|"\\w++") (?:\\s*\\(\\s*|[\\ \\t]+)
            (?: ["'] (?<artifact>[\\w.-]++:[\\w.-]++) (?<version>:(?:\\$\\{[^}]*+}|[^"'\\n])++)? ["']
              | group\\s*[:=]\\s*["'](?<group>[\\w.-]++)["'] \\s*,\\s* name\\s*[:=]\\s*["'](?<name>[\\w.-]++)["']
                (?<named>\\s*,\\s* version\\s*[:=]\\s* (?:"[^"]*+"|'[^']*+'|[\\w.]++))?
              | (?<alias>libs\\.[\\w.]++) )
            (?:\\s*\\))? ) (?=[\\ \\t]*(?:$|[{};]))""");
    private static final Pattern LIBRARY = Pattern.compile("(?m)^\\s*([\\w.-]+)\\s*=\\s*(.*)$");
    private static final Pattern MODULE = Pattern.compile("(?:^|\\bmodule\\s*=\\s*)\"([\\w.-]+:[\\w.-]+)");
    private static final Pattern GROUP_AND_NAME =
            Pattern.compile("^(?=.*\\bgroup\\s*=\\s*\"([^\"]+))(?=.*\\bname\\s*=\\s*\"([^\"]+))");
    private static final Pattern PLUGIN = Pattern.compile("[\"']dev\\.reknit[\"'](?!\\s*,)");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import\\s.*");
    private static final Pattern REST_OF_LINE = Pattern.compile("[ \\t;]*+(//.*+)?(?=\\R)");
    private static final Pattern INDENT = Pattern.compile("\\{\\R+([ \\t]+)");
    private static final Set<String> MAIN = Set.of("implementation", "api", "compileOnly");

    private final OldLibrary library;
    private final Map<String, String> aliases;
    private final String newline;
    private final String indent;
    private String script;

    private record Declaration(
            Block block, String configuration, String artifact, boolean versioned, int start, int end, String indent) {}

    GradleEdit(String script, OldLibrary library, Map<String, String> aliases) {
        this.script = script;
        this.library = library;
        this.aliases = aliases;
        this.newline = SourceText.newline(script);
        Matcher first = INDENT.matcher(script);
        this.indent = first.find() ? first.group(1) : "    ";
    }

    static boolean isScript(SourceFile file) {
        return file.getSourcePath().endsWith("build.gradle")
                || file.getSourcePath().endsWith("build.gradle.kts");
    }

    /** Returns the artifacts of a version catalog, by accessors such as {@code libs.spring.retry}. */
    static Map<String, String> aliases(String catalog) {
        Map<String, String> found = new HashMap<>();
        LIBRARY.matcher(catalog).results().forEach(each -> {
            String accessor = "libs." + each.group(1).replaceAll("[-_]", ".");
            Matcher module = MODULE.matcher(each.group(2));
            Matcher parts = GROUP_AND_NAME.matcher(each.group(2));
            if (module.find()) {
                found.put(accessor, module.group(1));
            } else if (parts.find()) {
                found.put(accessor, parts.group(1) + ":" + parts.group(2));
            }
        });
        return found;
    }

    boolean declaresLibrary() {
        return declarations().stream().anyMatch(each -> library.isArtifact(each.artifact()));
    }

    /**
     * Returns the edited script.
     *
     * @param keep whether the dependencies on the old library stay
     */
    String apply(ModuleNeeds needs, boolean keep) {
        // From the end, so that the positions of the others stay valid.
        List<Declaration> original = declarations();
        List<Declaration> present = new ArrayList<>(original);
        for (int i = original.size() - 1; i >= 0; i--) {
            if (library.isArtifact(original.get(i).artifact())) {
                replace(original.get(i), present, keep);
            }
        }
        needs.mainArtifacts.forEach(each -> require("implementation", each));
        needs.testArtifacts.forEach(each -> require("testImplementation", each));
        if (needs.needsPlugin()) {
            applyPlugin();
        }
        return script;
    }

    private void replace(Declaration old, List<Declaration> present, boolean keep) {
        List<String> statements = new ArrayList<>();
        List<String> replacements = ModuleNeeds.replacements(old.artifact());
        // Without a bill of materials, the version of Spring Cloud's interfaces is not known.
        boolean stays = keep || (old.versioned() && replacements.contains(ModuleNeeds.CLOUD));
        if (stays) {
            statements.add(script.substring(old.start(), old.end()));
        }
        for (String artifact : replacements) {
            boolean declared = present.stream()
                    .anyMatch(each -> each.block().equals(old.block())
                            && each.configuration().equals(old.configuration())
                            && each.artifact().equals(artifact));
            if (!declared && !(stays && artifact.equals(ModuleNeeds.CLOUD))) {
                statements.add(statement(old.configuration(), artifact));
                present.add(new Declaration(old.block(), old.configuration(), artifact, true, 0, 0, ""));
            }
        }
        String before = script.substring(0, old.start());
        String after = script.substring(old.end());
        Matcher rest = REST_OF_LINE.matcher(after);
        if (statements.isEmpty() && rest.lookingAt() && before.endsWith(newline + old.indent())) {
            after = after.substring(rest.end());
            before = before.substring(0, before.length() - (newline + old.indent()).length());
        }
        script = before + String.join(newline + old.indent(), statements) + after;
    }

    private void require(String configuration, String artifact) {
        boolean declared = declarations().stream()
                .anyMatch(each -> each.block().path().equals("/dependencies")
                        && each.artifact().equals(artifact)
                        && (each.configuration().equals(configuration) || MAIN.contains(each.configuration())));
        if (!declared) {
            append(
                    "dependencies",
                    statement(configuration, artifact),
                    script.stripTrailing().length());
        }
    }

    /** Only imports and {@code buildscript} may precede the plugins. */
    private void applyPlugin() {
        GradleBlocks blocks = new GradleBlocks(script);
        if (!PLUGIN.matcher(blocks.code).find()) {
            int imports = IMPORT.matcher(blocks.code)
                    .results()
                    .mapToInt(each -> each.end())
                    .max()
                    .orElse(0);
            int place =
                    blocks.first("/buildscript").map(each -> each.close() + 1).orElse(imports);
            append("plugins", "id(\"dev.reknit\") version \"" + ModuleNeeds.VERSION + "\"", place);
        }
    }

    /** Appends a statement to a top-level block, which is created at the given place if it is missing. */
    private void append(String name, String statement, int place) {
        Optional<Block> block = new GradleBlocks(script).first("/" + name);
        String line = newline + indent + statement + newline;
        if (block.isPresent()) {
            int close = block.get().close();
            script = script.substring(0, close).stripTrailing() + line + script.substring(close);
        } else {
            String gap = newline + newline;
            String created = name + " {" + line + "}";
            String rest = script.substring(place);
            script = place > 0
                    ? script.substring(0, place) + gap + created + (rest.isEmpty() ? newline : rest)
                    : created + (rest.isBlank() ? newline : gap + rest);
        }
    }

    private static String statement(String configuration, String artifact) {
        String version = artifact.equals(ModuleNeeds.CLOUD) ? "" : ":" + ModuleNeeds.VERSION;
        return configuration + "(\"" + artifact + version + "\")";
    }

    private List<Declaration> declarations() {
        GradleBlocks blocks = new GradleBlocks(script);
        List<Declaration> found = new ArrayList<>();
        for (Matcher each = DECLARATION.matcher(blocks.code); each.find(); ) {
            Block block = blocks.around(each.start("statement")).orElse(null);
            if (block != null
                    && block.path().endsWith("/dependencies")
                    && !block.path().matches(".*/(buildscript|dependencyManagement)/.*")) {
                found.add(declaration(each, block, blocks));
            }
        }
        return found;
    }

    private Declaration declaration(Matcher match, Block block, GradleBlocks blocks) {
        String artifact = match.group("alias") != null
                ? aliases.getOrDefault(match.group("alias"), "")
                : match.group("group") != null
                        ? match.group("group") + ":" + match.group("name")
                        : match.group("artifact");
        boolean versioned =
                match.group("alias") != null || match.group("version") != null || match.group("named") != null;
        int statementEnd = match.end();
        int end = blocks.all.stream()
                .filter(each -> each.open() >= statementEnd
                        && blocks.code.substring(statementEnd, each.open()).isBlank())
                .mapToInt(each -> each.close() + 1)
                .findFirst()
                .orElse(statementEnd);
        return new Declaration(
                block,
                match.group("configuration"),
                artifact,
                versioned,
                match.start("statement"),
                end,
                match.group("indent"));
    }
}
