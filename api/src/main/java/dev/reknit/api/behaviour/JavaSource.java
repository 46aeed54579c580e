package dev.reknit.api.behaviour;

import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.IdentifierTree;
import com.sun.source.tree.ImportTree;
import com.sun.source.tree.LiteralTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.Tree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreeScanner;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import javax.lang.model.element.Modifier;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;

/** A source file of a test or a fixture, with the names that it refers to. */
final class JavaSource {
    private final String path;
    private final String type;
    private final boolean isTest;
    private final Set<String> references = new HashSet<>();
    private final Set<String> strings = new HashSet<>();
    private final Set<String> superclasses = new HashSet<>();
    private final Map<String, Set<String>> annotationsByMethod = new HashMap<>();
    private final Map<String, Set<String>> annotationsByAnnotation = new HashMap<>();

    private JavaSource(String path, CompilationUnitTree unit) {
        this.path = path;
        this.type = typeOf(path);
        this.isTest = path.matches(".*/src/test/.*(Test|IT)\\.java")
                && unit.getTypeDecls().stream()
                        .anyMatch(each -> each instanceof ClassTree declared
                                && declared.getKind() == Tree.Kind.CLASS
                                && !declared.getModifiers().getFlags().contains(Modifier.ABSTRACT));
        Names names = new Names();
        names.packages.add(String.valueOf(unit.getPackageName()));
        names.scan(unit, null);
        names.simple.removeAll(names.declared);
        for (String each : names.packages) {
            names.simple.forEach(name -> references.add(each + "." + name));
        }
    }

    /** Parses files, given relative to the root of a checkout. */
    static List<JavaSource> parse(Path root, List<String> paths) throws IOException {
        JavaCompiler compiler = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = compiler.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            var units = files.getJavaFileObjectsFromPaths(
                    paths.stream().map(root::resolve).toList());
            JavacTask task = (JavacTask) compiler.getTask(null, files, null, List.of("-proc:none"), null, units);
            List<JavaSource> sources = new ArrayList<>();
            for (CompilationUnitTree each : task.parse()) {
                sources.add(new JavaSource(relative(root, files.asPath(each.getSourceFile())), each));
            }
            return sources;
        }
    }

    /** Returns a path as Git writes it. */
    static String relative(Path root, Path file) {
        return root.relativize(file).toString().replace('\\', '/');
    }

    static String moduleOf(String path) {
        return path.substring(0, path.indexOf("/src/"));
    }

    static String typeOf(String path) {
        return path.replaceFirst(".*?/src/\\w+/\\w+/(.*)\\.java", "$1").replace('/', '.');
    }

    /** Returns the simple names of the annotations of a declaration. */
    static Set<String> annotationsOf(ModifiersTree modifiers) {
        return modifiers.getAnnotations().stream()
                .map(each -> simpleName(each.getAnnotationType().toString()))
                .collect(Collectors.toSet());
    }

    private static String simpleName(String type) {
        return type.replaceFirst("<.*", "").replaceFirst(".*\\.", "");
    }

    String path() {
        return path;
    }

    String module() {
        return moduleOf(path);
    }

    String type() {
        return type;
    }

    /** Returns whether Surefire or Failsafe runs this class. */
    boolean isTest() {
        return isTest;
    }

    /** Returns whether the file compares the pages and sources of its checkout, which any later addition sets apart. */
    boolean checksTheCheckout() {
        return module().matches("scenarios/(house|manual)");
    }

    /** Returns every qualified name that a name in the file could stand for. Most of them name no type. */
    Set<String> references() {
        return references;
    }

    /** Returns the string literals, by which a test may name a class or a page. */
    Set<String> strings() {
        return strings;
    }

    /** Returns whether a class of this file extends the top-level class of another. */
    boolean extendsClassOf(JavaSource other) {
        return superclasses.contains(simpleName(other.type));
    }

    /** Returns whether the file declares a method of this name with one of these annotations. */
    boolean declaresMethod(String name, Set<String> annotations) {
        return !Collections.disjoint(annotationsByMethod.getOrDefault(name, Set.of()), annotations);
    }

    /** Returns the annotation types of this file that have one of these annotations, by their simple names. */
    List<String> annotationsComposedOf(Set<String> annotations) {
        return annotationsByAnnotation.entrySet().stream()
                .filter(each -> !Collections.disjoint(each.getValue(), annotations))
                .map(Map.Entry::getKey)
                .toList();
    }

    private final class Names extends TreeScanner<Void, Void> {
        final Set<String> packages = new HashSet<>();
        final Set<String> simple = new HashSet<>();
        final Set<String> declared = new HashSet<>();

        @Override
        public Void visitImport(ImportTree tree, Void unused) {
            if (tree.getQualifiedIdentifier() instanceof MemberSelectTree name) {
                declared.add(name.getIdentifier().toString());
                if (name.getIdentifier().contentEquals("*")) {
                    packages.add(name.getExpression().toString());
                }
            }
            return super.visitImport(tree, unused);
        }

        @Override
        public Void visitClass(ClassTree tree, Void unused) {
            declared.add(tree.getSimpleName().toString());
            if (tree.getExtendsClause() != null) {
                superclasses.add(simpleName(tree.getExtendsClause().toString()));
            }
            if (tree.getKind() == Tree.Kind.ANNOTATION_TYPE) {
                annotationsByAnnotation.put(tree.getSimpleName().toString(), annotationsOf(tree.getModifiers()));
            }
            return super.visitClass(tree, unused);
        }

        @Override
        public Void visitMethod(MethodTree tree, Void unused) {
            annotationsByMethod
                    .computeIfAbsent(tree.getName().toString(), name -> new HashSet<>())
                    .addAll(annotationsOf(tree.getModifiers()));
            return super.visitMethod(tree, unused);
        }

        @Override
        public Void visitIdentifier(IdentifierTree tree, Void unused) {
            simple.add(tree.getName().toString());
            return super.visitIdentifier(tree, unused);
        }

        @Override
        public Void visitMemberSelect(MemberSelectTree tree, Void unused) {
            if (isName(tree)) {
                references.add(tree.toString());
            }
            return super.visitMemberSelect(tree, unused);
        }

        @Override
        public Void visitLiteral(LiteralTree tree, Void unused) {
            if (tree.getValue() instanceof String value) {
                strings.add(value);
            }
            return super.visitLiteral(tree, unused);
        }

        private static boolean isName(Tree tree) {
            return tree instanceof MemberSelectTree select
                    ? isName(select.getExpression())
                    : tree instanceof IdentifierTree;
        }
    }
}
