package dev.reknit.api.behaviour;

import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.SourcePositions;
import com.sun.source.util.TreeScanner;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import javax.tools.Diagnostic;
import javax.tools.DiagnosticCollector;
import javax.tools.JavaFileObject;
import javax.tools.SimpleJavaFileObject;
import javax.tools.ToolProvider;

/**
 * The text of a test or fixture without its comments, its layout, the imports that only comments need, and the names of
 * its test methods. The compiler locates the literals and the names; any other character is compared as it is.
 */
final class TestCode {
    /** These two patterns apply only between literals, where nothing else can look like a comment or a space. */
    private static final Pattern COMMENT = Pattern.compile("(?s)//[^\r\n]*|/\\*.*?\\*/");

    /** A space matters only between two words, or between two signs as in {@code a + ++b}. */
    private static final Pattern LAYOUT = Pattern.compile("(?!(?<=[\\w$]) [\\w$]|(?<=[-+]) [-+]) ");

    /** A range of the text, which counts as its replacement. */
    private record Span(int end, String replacement) {}

    private final String text;
    private final CompilationUnitTree unit;
    private final SourcePositions positions;
    private final SortedMap<Integer, Span> spansByStart = new TreeMap<>();

    private TestCode(String text, CompilationUnitTree unit, SourcePositions positions) {
        this.text = text;
        this.unit = unit;
        this.positions = positions;
    }

    /**
     * Returns whether two texts are valid Java, and differ only in what this class leaves out.
     *
     * @param testAnnotations the simple names of the annotations that make a method a test
     */
    static boolean isSame(String released, String current, Set<String> testAnnotations) throws IOException {
        Optional<List<String>> parts = partsOf(released, testAnnotations);
        return parts.isPresent() && parts.equals(partsOf(current, testAnnotations));
    }

    private static Optional<List<String>> partsOf(String text, Set<String> testAnnotations) throws IOException {
        JavaFileObject file = new SimpleJavaFileObject(URI.create("string:///Test.java"), JavaFileObject.Kind.SOURCE) {
            @Override
            public CharSequence getCharContent(boolean ignoreEncodingErrors) {
                return text;
            }
        };
        DiagnosticCollector<JavaFileObject> problems = new DiagnosticCollector<>();
        List<String> options = List.of("-proc:none", "-XDallowStringFolding=false");
        JavacTask task = (JavacTask)
                ToolProvider.getSystemJavaCompiler().getTask(null, null, problems, options, null, List.of(file));
        CompilationUnitTree unit = task.parse().iterator().next();
        if (problems.getDiagnostics().stream().anyMatch(each -> each.getKind() == Diagnostic.Kind.ERROR)) {
            return Optional.empty();
        }
        TestCode code = new TestCode(text, unit, Trees.instance(task).getSourcePositions());
        code.findSpans(testAnnotations);
        return Optional.of(code.parts());
    }

    private void findSpans(Set<String> testAnnotations) {
        Contents contents = new Contents();
        contents.scan(unit.getPackage(), null);
        contents.scan(unit.getTypeDecls(), null);
        for (ImportTree each : unit.getImports()) {
            boolean isUnused = each.getQualifiedIdentifier() instanceof MemberSelectTree name
                    && !name.getIdentifier().contentEquals("*")
                    && !contents.identifiers.contains(name.getIdentifier().toString());
            if (isUnused) {
                spansByStart.put(start(each), new Span(end(each), ""));
            }
        }
        for (MethodTree each : contents.methods) {
            String name = each.getName().toString();
            // If the file also calls the method, its name decides what runs.
            if (!Collections.disjoint(JavaSource.annotationsOf(each.getModifiers()), testAnnotations)
                    && !contents.identifiers.contains(name)
                    && each.getReturnType() != null) {
                int start = end(each.getReturnType());
                int nameStart = text.indexOf(name, start);
                if (nameStart >= 0 && text.substring(start, nameStart).isBlank()) {
                    spansByStart.put(start, new Span(nameStart + name.length(), "test"));
                }
            }
        }
    }

    /** Returns code and replacements by turns. */
    private List<String> parts() {
        List<String> parts = new ArrayList<>();
        StringBuilder code = new StringBuilder();
        int position = 0;
        for (var each : spansByStart.entrySet()) {
            code.append(text, position, each.getKey());
            position = each.getValue().end();
            if (!each.getValue().replacement().isEmpty()) {
                parts.add(compact(code));
                parts.add(each.getValue().replacement());
                code.setLength(0);
            }
        }
        parts.add(compact(code.append(text, position, text.length())));
        return parts;
    }

    private static String compact(CharSequence code) {
        String spaced = COMMENT.matcher(code).replaceAll(" ").replaceAll("\\s+", " ");
        return LAYOUT.matcher(spaced).replaceAll("");
    }

    private int start(Tree tree) {
        return (int) positions.getStartPosition(unit, tree);
    }

    private int end(Tree tree) {
        return (int) positions.getEndPosition(unit, tree);
    }

    /** Adds a span for each string and character, and collects the methods and the unqualified names. */
    private final class Contents extends TreeScanner<Void, Void> {
        final List<MethodTree> methods = new ArrayList<>();
        final Set<String> identifiers = new HashSet<>();

        @Override
        public Void visitLiteral(LiteralTree tree, Void unused) {
            if (tree.getKind() == Tree.Kind.STRING_LITERAL || tree.getKind() == Tree.Kind.CHAR_LITERAL) {
                spansByStart.put(start(tree), new Span(end(tree), tree.getKind() + " " + tree.getValue()));
            }
            return super.visitLiteral(tree, unused);
        }

        @Override
        public Void visitMethod(MethodTree tree, Void unused) {
            methods.add(tree);
            return super.visitMethod(tree, unused);
        }

        @Override
        public Void visitIdentifier(IdentifierTree tree, Void unused) {
            identifiers.add(tree.getName().toString());
            return super.visitIdentifier(tree, unused);
        }
    }
}
