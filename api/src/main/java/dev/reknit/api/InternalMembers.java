package dev.reknit.api;

import com.sun.source.tree.AnnotatedTypeTree;
import com.sun.source.tree.ArrayTypeTree;
import com.sun.source.tree.ClassTree;
import com.sun.source.tree.CompilationUnitTree;
import com.sun.source.tree.MemberSelectTree;
import com.sun.source.tree.MethodTree;
import com.sun.source.tree.ModifiersTree;
import com.sun.source.tree.ParameterizedTypeTree;
import com.sun.source.tree.Tree;
import com.sun.source.tree.TypeParameterTree;
import com.sun.source.tree.VariableTree;
import com.sun.source.util.JavacTask;
import com.sun.source.util.TreePath;
import com.sun.source.util.Trees;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import javax.tools.JavaCompiler;
import javax.tools.StandardJavaFileManager;
import javax.tools.ToolProvider;
import net.bytebuddy.jar.asm.Type;

/**
 * The members of supported types that have the javadoc tag {@code @hidden} or the annotation {@code @Internal}. Class
 * files lack the tag, so this class parses the sources. Types have their internal names, such as {@code a/B$C}.
 */
final class InternalMembers {
    private final Set<String> names = new HashSet<>();

    /** Parses the sources of the given top-level types, which have qualified names. */
    InternalMembers(Path checkout, Collection<String> types) throws IOException {
        JavaCompiler javac = ToolProvider.getSystemJavaCompiler();
        try (StandardJavaFileManager files = javac.getStandardFileManager(null, null, StandardCharsets.UTF_8)) {
            JavacTask task = (JavacTask) javac.getTask(
                    null, files, null, null, null, files.getJavaFileObjectsFromPaths(sources(checkout, types)));
            Trees trees = Trees.instance(task);
            for (CompilationUnitTree unit : task.parse()) {
                String prefix = String.valueOf(unit.getPackageName()).replace('.', '/') + "/";
                for (Tree each : unit.getTypeDecls()) {
                    if (each instanceof ClassTree type) {
                        addMembers(trees, new TreePath(new TreePath(unit), type), prefix + type.getSimpleName());
                    }
                }
            }
        }
    }

    /** Returns whether a nested type, or one that encloses it, is internal. */
    boolean hasType(String type) {
        return names.contains(type) || (type.contains("$") && hasType(type.substring(0, type.lastIndexOf('$'))));
    }

    boolean hasField(String type, String name) {
        return names.contains(type + "." + name);
    }

    boolean hasMethod(String type, String name, String descriptor) {
        List<String> parameters = Stream.of(Type.getArgumentTypes(descriptor))
                .map(each -> each.getClassName().replaceFirst(".*[.$]", ""))
                .toList();
        return names.contains(type + "." + name + parameters);
    }

    private static List<Path> sources(Path checkout, Collection<String> types) throws IOException {
        List<Path> found = new ArrayList<>();
        for (String parent : List.of("", "runtime", "extensions")) {
            try (Stream<Path> modules = Files.list(checkout.resolve(parent))) {
                modules.flatMap(module -> types.stream()
                                .map(each -> module.resolve("src/main/java/" + each.replace('.', '/') + ".java")))
                        .filter(Files::exists)
                        .forEach(found::add);
            }
        }
        return found;
    }

    private void addMembers(Trees trees, TreePath path, String name) {
        ClassTree type = (ClassTree) path.getLeaf();
        for (Tree member : type.getMembers()) {
            TreePath at = new TreePath(path, member);
            if (member instanceof ClassTree nested) {
                addIfInternal(trees, at, nested.getModifiers(), name + "$" + nested.getSimpleName());
                addMembers(trees, at, name + "$" + nested.getSimpleName());
            } else if (member instanceof VariableTree field) {
                addIfInternal(trees, at, field.getModifiers(), name + "." + field.getName());
            } else if (member instanceof MethodTree method) {
                List<TypeParameterTree> variables = new ArrayList<>(method.getTypeParameters());
                variables.addAll(type.getTypeParameters());
                List<String> parameters = method.getParameters().stream()
                        .map(each -> erasure(each.getType(), variables))
                        .toList();
                addIfInternal(trees, at, method.getModifiers(), name + "." + method.getName() + parameters);
            }
        }
    }

    private void addIfInternal(Trees trees, TreePath member, ModifiersTree modifiers, String name) {
        String javadoc = trees.getDocComment(member);
        if ((javadoc != null && javadoc.contains("@hidden"))
                || modifiers.getAnnotations().stream()
                        .anyMatch(each -> each.getAnnotationType().toString().equals("Internal"))) {
            names.add(name);
        }
    }

    /** Returns the simple name of a type's erasure. */
    private static String erasure(Tree type, List<TypeParameterTree> variables) {
        if (type instanceof AnnotatedTypeTree annotated) {
            return erasure(annotated.getUnderlyingType(), variables);
        } else if (type instanceof ArrayTypeTree array) {
            return erasure(array.getType(), variables) + "[]";
        } else if (type instanceof ParameterizedTypeTree generic) {
            return erasure(generic.getType(), variables);
        } else if (type instanceof MemberSelectTree qualified) {
            return qualified.getIdentifier().toString();
        }
        for (TypeParameterTree each : variables) {
            if (each.getName().contentEquals(type.toString())) {
                return each.getBounds().isEmpty()
                        ? "Object"
                        : erasure(each.getBounds().get(0), variables);
            }
        }
        return type.toString();
    }
}
