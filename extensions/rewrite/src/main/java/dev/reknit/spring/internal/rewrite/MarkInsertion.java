package dev.reknit.spring.internal.rewrite;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.openrewrite.Tree;
import org.openrewrite.internal.ListUtils;
import org.openrewrite.java.tree.Expression;
import org.openrewrite.java.tree.J;
import org.openrewrite.java.tree.JContainer;
import org.openrewrite.java.tree.JRightPadded;
import org.openrewrite.java.tree.JavaType;
import org.openrewrite.java.tree.Space;
import org.openrewrite.java.tree.TypeTree;
import org.openrewrite.marker.Markers;

/** Puts marks before a method, field or class, each on its own line, and leaves all other formatting as it is. */
final class MarkInsertion {
    private MarkInsertion() {}

    @SuppressWarnings("unchecked")
    static <T extends J> T insert(T declaration, Collection<ReviewMark> marks, Space lineBreak) {
        if (marks.isEmpty()) {
            return declaration;
        }
        List<J.Annotation> added = new ArrayList<>();
        for (ReviewMark each : marks) {
            added.add(annotation(each, added.isEmpty() ? Space.EMPTY : lineBreak));
        }
        if (declaration instanceof J.MethodDeclaration method) {
            J.MethodDeclaration moved = moveDown(method, lineBreak);
            return (T) moved.withLeadingAnnotations(ListUtils.concatAll(added, moved.getLeadingAnnotations()));
        }
        if (declaration instanceof J.ClassDeclaration type) {
            J.ClassDeclaration moved = moveDown(type, lineBreak);
            return (T) moved.withLeadingAnnotations(ListUtils.concatAll(added, moved.getLeadingAnnotations()));
        }
        J.VariableDeclarations moved = moveDown((J.VariableDeclarations) declaration, lineBreak);
        return (T) moved.withLeadingAnnotations(ListUtils.concatAll(added, moved.getLeadingAnnotations()));
    }

    /** Returns the simple names of a declaration's annotations, among which are the marks of an earlier run. */
    static Set<String> annotations(J declaration) {
        List<J.Annotation> present = declaration instanceof J.MethodDeclaration method
                ? method.getLeadingAnnotations()
                : declaration instanceof J.ClassDeclaration type
                        ? type.getLeadingAnnotations()
                        : ((J.VariableDeclarations) declaration).getLeadingAnnotations();
        return present.stream().map(J.Annotation::getSimpleName).collect(Collectors.toSet());
    }

    private static J.Annotation annotation(ReviewMark mark, Space prefix) {
        J.Identifier name =
                new J.Identifier(Tree.randomId(), Space.EMPTY, Markers.EMPTY, List.of(), mark.annotation, null, null);
        Expression text = new J.Literal(
                Tree.randomId(),
                Space.EMPTY,
                Markers.EMPTY,
                mark.text,
                '"' + mark.text + '"',
                null,
                JavaType.Primitive.String);
        return new J.Annotation(
                Tree.randomId(), prefix, Markers.EMPTY, name, JContainer.build(List.of(JRightPadded.build(text))));
    }

    private static J.MethodDeclaration moveDown(J.MethodDeclaration method, Space lineBreak) {
        if (!method.getLeadingAnnotations().isEmpty()) {
            return method.withLeadingAnnotations(moveDown(method.getLeadingAnnotations(), lineBreak));
        }
        if (!method.getModifiers().isEmpty()) {
            return method.withModifiers(moveDown(method.getModifiers(), lineBreak));
        }
        J.TypeParameters parameters = method.getAnnotations().getTypeParameters();
        if (parameters != null) {
            return method.getAnnotations().withTypeParameters(parameters.withPrefix(lineBreak));
        }
        TypeTree result = method.getReturnTypeExpression();
        return result != null
                ? method.withReturnTypeExpression(result.withPrefix(lineBreak))
                : method.withName(method.getName().withPrefix(lineBreak));
    }

    private static J.ClassDeclaration moveDown(J.ClassDeclaration type, Space lineBreak) {
        if (!type.getLeadingAnnotations().isEmpty()) {
            return type.withLeadingAnnotations(moveDown(type.getLeadingAnnotations(), lineBreak));
        }
        return type.getModifiers().isEmpty()
                ? type.getPadding().withKind(type.getPadding().getKind().withPrefix(lineBreak))
                : type.withModifiers(moveDown(type.getModifiers(), lineBreak));
    }

    private static J.VariableDeclarations moveDown(J.VariableDeclarations field, Space lineBreak) {
        if (!field.getLeadingAnnotations().isEmpty()) {
            return field.withLeadingAnnotations(moveDown(field.getLeadingAnnotations(), lineBreak));
        }
        return field.getModifiers().isEmpty()
                ? field.withTypeExpression(
                        Objects.requireNonNull(field.getTypeExpression()).withPrefix(lineBreak))
                : field.withModifiers(moveDown(field.getModifiers(), lineBreak));
    }

    private static <T extends J> List<T> moveDown(List<T> nodes, Space lineBreak) {
        List<T> moved = new ArrayList<>(nodes);
        moved.set(0, nodes.get(0).withPrefix(lineBreak));
        return moved;
    }
}
