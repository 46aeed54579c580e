package dev.reknit.house;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import dev.reknit.house.House.Source;
import dev.reknit.weaver.rules.RuleFile;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaCompiler;
import javax.tools.JavaCompiler.CompilationTask;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * The Java blocks of one page, as sources. A page is a package: its blocks see each other's types, and the imports of
 * any block hold for all. A block may be types, or members of a class, or statements; the members of a page are members
 * of the class {@code Page}, and its statements can use them.
 *
 * @param settings the {@code reknit.properties} of the page's programs
 */
record Examples(String page, String imports, String settings, List<Example> all) {
    private static final Pattern BLOCK =
            Pattern.compile("(?ms)^```java(?: combined)?\\n(.*?)^```$(?:\\s*^```text\\n(.*?)^```$)?");
    private static final Pattern SETTINGS = Pattern.compile("(?ms)^```properties applied\\n(.*?)^```$");
    private static final Pattern RULES = Pattern.compile("(?ms)^```rules\\n(.*?)^```$");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import [^;]+;$");
    private static final Pattern PROGRAM = Pattern.compile("(?s)(?:.*\\n|^)[\\w ]*class (\\w+).*? void main\\(");

    /** The README has the output of a program in a sentence before the next block. */
    private static final Pattern PRINTS = Pattern.compile("It prints `([^`]*)`");

    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();

    /**
     * A block of types, or the class of all other blocks.
     *
     * @param types the simple names of its top-level types; the first is the name of the example
     * @param prints the output that the page shows after it; null if there is none
     */
    record Example(List<String> types, String code, String prints) {
        String name() {
            return types.get(0);
        }
    }

    /** A class with a main method, its {@code reknit.properties}, and what the page says that it prints. */
    record Program(String name, String settings, String prints) {}

    /** Returns whether a page is part of the manual. */
    static boolean areOn(Source page) {
        return page.path().equals("README.md") || page.path().startsWith("docs/");
    }

    static Examples of(Source page) {
        String text = page.text() + "\n";
        List<String> imports = new ArrayList<>();
        List<Example> all = new ArrayList<>();
        List<String> members = new ArrayList<>();
        for (MatchResult block : BLOCK.matcher(text).results().toList()) {
            IMPORT.matcher(block.group(1)).results().forEach(each -> imports.add(each.group()));
            String code = IMPORT.matcher(block.group(1)).replaceAll("");
            List<String> types = typesIn(code);
            if (!types.isEmpty()) {
                String prints = page.path().equals("README.md") ? printsAfter(text, block) : block.group(2);
                all.add(new Example(types, code, prints));
            } else if (!typesIn("class Page {" + code + "}").isEmpty()) {
                members.add(code);
            } else {
                members.add("void example" + members.size() + "() throws Exception {" + code + "}");
            }
        }
        if (!members.isEmpty()) {
            all.add(new Example(List.of("Page"), "class Page {" + String.join("\n", members) + "}", null));
        }
        String settings =
                SETTINGS.matcher(text).results().map(each -> each.group(1)).collect(Collectors.joining());
        return new Examples(page.path(), imports.stream().distinct().collect(Collectors.joining(" ")), settings, all);
    }

    /** Parses the rule files on a page. */
    static Stream<RuleFile> rules(Source page) {
        return RULES.matcher(page.text()).results().map(each -> RuleFile.parse(page.path(), each.group(1)));
    }

    private static String printsAfter(String text, MatchResult block) {
        Matcher prints = PRINTS.matcher(text.substring(block.end()).split("```", 2)[0]);
        return prints.find() ? prints.group(1) + "\n" : null;
    }

    /** Returns the top-level types of a compilation unit; none if the code is not one. */
    private static List<String> typesIn(String code) {
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        CompilationTask task =
                JAVAC.getTask(new StringWriter(), null, problems, null, null, List.of(new Code("", code)));
        List<String> types = new ArrayList<>();
        try {
            for (Tree each : ((JavacTask) task).parse().iterator().next().getTypeDecls()) {
                if (each instanceof ClassTree type) {
                    types.add(type.getSimpleName().toString());
                }
            }
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return problems.getDiagnostics().isEmpty() ? types : List.of();
    }

    private String qualified(String type) {
        return page.replace(".md", "").replaceAll("\\W", "_") + "." + type;
    }

    /** Returns whether another page, whatever its path and its text, has the same examples. */
    boolean areSameAs(Examples other) {
        return equals(new Examples(page, other.imports, other.settings, other.all));
    }

    /** Returns the name of the example that declares a class, which is given by its binary name. */
    String exampleWith(String className) {
        String type = className.replaceFirst(".*\\.", "").replaceFirst("\\$.*", "");
        return all.stream()
                .filter(each -> each.types.contains(type))
                .map(Example::name)
                .findFirst()
                .orElseThrow(() -> new AssertionError("no example of " + page + " declares " + className));
    }

    Examples without(Collection<String> names) {
        return new Examples(
                page,
                imports,
                settings,
                all.stream().filter(each -> !names.contains(each.name())).toList());
    }

    /** Returns the sources. The {@linkplain JavaFileObject#getName name} of each is that of its first class. */
    Stream<JavaFileObject> sources() {
        String head = "package " + qualified("").replace('.', ';') + " " + imports + "\n";
        return all.stream().map(each -> new Code(qualified(each.name()), head + each.code));
    }

    /** Returns a {@code module-info.java} with the given declaration. */
    static JavaFileObject descriptor(String declaration) {
        return new Code("module", declaration);
    }

    List<Program> programs() {
        List<Program> programs = new ArrayList<>();
        for (Example each : all) {
            Matcher program = PROGRAM.matcher(each.code);
            if (each.prints != null && program.find()) {
                programs.add(new Program(qualified(program.group(1)), settings, each.prints));
            }
        }
        return programs;
    }

    private static final class Code extends SimpleJavaFileObject {
        private final String name;
        private final String code;

        Code(String name, String code) {
            super(URI.create("page:///" + name + ".java"), Kind.SOURCE);
            this.name = name;
            this.code = code;
        }

        @Override
        public String getName() {
            return name;
        }

        @Override
        public String getCharContent(boolean ignoreEncodingErrors) {
            return code;
        }

        /** Public classes may stand in any block. */
        @Override
        public boolean isNameCompatible(String simpleName, Kind kind) {
            return code.startsWith("module ") ? simpleName.equals("module-info") : !simpleName.endsWith("-info");
        }
    }
}
