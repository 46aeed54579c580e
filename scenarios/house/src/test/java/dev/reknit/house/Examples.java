package dev.reknit.house;

import com.sun.source.util.JavacTask;
import dev.reknit.house.House.Source;
import java.io.IOException;
import java.io.StringWriter;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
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
 * The Java blocks of one page, as sources. A page is a package: its blocks see each other's types, and the imports of any block hold
 * for all. A block may be types, or members of a class, or statements; the members of a page are members of one class, and its
 * statements can use them.
 */
final class Examples {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```java\\n(.*?)^```$(?:\\s*^```text\\n(.*?)^```$)?");
    private static final Pattern SETTINGS = Pattern.compile("(?ms)^```properties applied\\n(.*?)^```$");
    private static final Pattern IMPORT = Pattern.compile("(?m)^import [^;]+;$");
    private static final Pattern PROGRAM = Pattern.compile("(?s)(?:.*\\n|^)[\\w ]*class (\\w+).*? static void main\\(");
    private static final JavaCompiler JAVAC = ToolProvider.getSystemJavaCompiler();

    private final Set<String> imports = new TreeSet<>();
    private final List<String> types = new ArrayList<>();
    private final List<String> members = new ArrayList<>();
    private final List<Program> programs = new ArrayList<>();
    private final String page;
    private final String settings;

    /** A class with a main method, its {@code reknit.properties}, and what the page says that it prints. */
    record Program(String name, String settings, String prints) {}

    Examples(Source source) {
        this.page = source.path();
        this.settings = SETTINGS.matcher(source.text())
                .results()
                .map(each -> each.group(1))
                .collect(Collectors.joining());
        Matcher block = BLOCK.matcher(source.text() + "\n");
        while (block.find()) {
            add(block.group(1), block.group(2));
        }
    }

    private void add(String block, String prints) {
        IMPORT.matcher(block).results().forEach(each -> imports.add(each.group()));
        String code = IMPORT.matcher(block).replaceAll("");
        String statements = "void example" + members.size() + "() throws Exception {" + code + "}";
        if (parses(code)) {
            types.add(code);
        } else {
            members.add(parses("class Page {" + code + "}") ? code : statements);
        }
        Matcher program = PROGRAM.matcher(code);
        if (prints != null && program.find()) {
            programs.add(new Program(packageName() + "." + program.group(1), settings, prints));
        }
    }

    private static boolean parses(String code) {
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        CompilationTask task =
                JAVAC.getTask(new StringWriter(), null, problems, null, null, List.of(new Code("", code)));
        try {
            ((JavacTask) task).parse();
        } catch (IOException impossible) {
            throw new AssertionError(impossible);
        }
        return problems.getDiagnostics().isEmpty();
    }

    private String packageName() {
        return page.replace(".md", "").replaceAll("\\W", "_");
    }

    /** What is to be compiled. */
    Stream<JavaFileObject> sources() {
        String head = "package " + packageName() + "; " + String.join(" ", imports) + "\n";
        String members = "class Page {" + String.join("\n", this.members) + "}";
        return Stream.concat(types.stream(), this.members.isEmpty() ? Stream.empty() : Stream.of(members))
                .map(each -> new Code(page, head + each));
    }

    /** Returns a {@code module-info.java} with the given declaration. */
    static JavaFileObject descriptor(String declaration) {
        return new Code("module", declaration);
    }

    List<Program> programs() {
        return programs;
    }

    private static final class Code extends SimpleJavaFileObject {
        private final String code;

        Code(String page, String code) {
            super(URI.create("page:///" + page + "/" + Integer.toHexString(code.hashCode()) + ".java"), Kind.SOURCE);
            this.code = code;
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
