package dev.reknit.spring.internal.rewrite;

import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.openrewrite.Cursor;
import org.openrewrite.ExecutionContext;
import org.openrewrite.internal.ListUtils;
import org.openrewrite.java.JavaIsoVisitor;
import org.openrewrite.java.tree.Comment;
import org.openrewrite.java.tree.J;
import org.openrewrite.java.tree.JavaType;
import org.openrewrite.java.tree.Space;
import org.openrewrite.java.tree.TypeUtils;

/**
 * Finds the differences in one Java file, and marks the method, field or class around each. It also moves comments out
 * of the annotations that will be translated, where the text edits would take them for code.
 */
final class DifferenceVisitor extends JavaIsoVisitor<ExecutionContext> {
    private static final String MARKS = "marks";
    private static final String COMMENTS = "comments";

    /** The annotations of methods that Spring calls on the bean itself, not on its proxy. */
    private static final Pattern CALLBACK =
            Pattern.compile("org\\.springframework\\.beans\\.factory\\.annotation\\.(Autowired|Value)"
                    + "|(jakarta|javax)\\.(annotation\\.(PostConstruct|PreDestroy|Resource)|inject\\.Inject)");

    private static final Pattern CALLBACK_INTERFACE =
            Pattern.compile("org\\.springframework\\.beans\\.factory\\.(Aware|InitializingBean|DisposableBean)");
    private static final String BOUND = "org.springframework.boot.context.properties.ConfigurationProperties";

    private final OldLibrary library;
    private final BuildSurvey survey;
    private boolean runsCloudBreaker;
    private boolean stillUsed;

    /** Creates a visitor for one file. */
    DifferenceVisitor(OldLibrary library, BuildSurvey survey) {
        this.library = library;
        this.survey = survey;
    }

    @Override
    public J.CompilationUnit visitCompilationUnit(J.CompilationUnit unit, ExecutionContext context) {
        runsCloudBreaker =
                unit.getTypesInUse().getUsedMethods().stream().anyMatch(each -> isRunOf("CircuitBreaker", each));
        J.CompilationUnit visited = super.visitCompilationUnit(unit, context);
        return stillUsed ? visited : withoutUnusedImports(visited);
    }

    /** Such imports would no longer compile. The later steps replace those of translated types. */
    private J.CompilationUnit withoutUnusedImports(J.CompilationUnit unit) {
        List<J.Import> kept = new ArrayList<>();
        Space gap = null;
        for (J.Import each : unit.getImports()) {
            String name = each.getQualid().toString();
            if (library.isNamedIn(name) && !isTranslated(name, unit)) {
                gap = gap == null ? each.getPrefix() : gap;
            } else {
                boolean narrower = gap != null
                        && each.getComments().isEmpty()
                        && (kept.isEmpty()
                                || gap.getWhitespace().length()
                                        > each.getPrefix().getWhitespace().length());
                kept.add(gap != null && narrower ? each.withPrefix(gap) : each);
                gap = null;
            }
        }
        return kept.size() == unit.getImports().size() ? unit : unit.withImports(kept);
    }

    private boolean isTranslated(String imported, J.CompilationUnit unit) {
        String parent = imported.substring(0, imported.lastIndexOf('.') + 1);
        return unit.getTypesInUse().getTypesInUse().stream()
                .map(each -> OldLibrary.name(each).replace('$', '.'))
                .filter(library::translates)
                .anyMatch(each -> each.equals(imported)
                        || parent.equals(each + ".")
                        || (imported.endsWith("*") && each.startsWith(parent)));
    }

    @Override
    public J.Import visitImport(J.Import declaration, ExecutionContext context) {
        return declaration;
    }

    @Override
    public J.ClassDeclaration visitClassDeclaration(J.ClassDeclaration type, ExecutionContext context) {
        if (type.getType() != null && hasGuardedCallbacks(type.getType())) {
            mark(ReviewMark.LIFECYCLE);
        }
        markIf(
                type.getLeadingAnnotations().stream()
                                .anyMatch(
                                        each -> OldLibrary.name(each.getType()).equals(BuildSurvey.APPLICATION))
                        && survey.answersRejections(getCursor().firstEnclosingOrThrow(J.CompilationUnit.class)),
                ReviewMark.HTTP_STATUS);
        return marked(super.visitClassDeclaration(type, context));
    }

    private boolean hasGuardedCallbacks(JavaType.FullyQualified type) {
        return !library.policies(type.getAnnotations()).isEmpty()
                && (TypeUtils.isAssignableTo(CALLBACK_INTERFACE, type)
                        || type.getAnnotations().stream().map(OldLibrary::name).anyMatch(BOUND::equals)
                        || type.getMethods().stream()
                                .filter(OldLibrary::isCoveredByItsClass)
                                .flatMap(each -> each.getAnnotations().stream())
                                .map(OldLibrary::name)
                                .anyMatch(CALLBACK.asMatchPredicate()));
    }

    @Override
    public J.MethodDeclaration visitMethodDeclaration(J.MethodDeclaration method, ExecutionContext context) {
        JavaType.Method type = method.getMethodType();
        if (type != null) {
            MethodDifferences.of(type, library, survey).forEach(this::mark);
        }
        return marked(super.visitMethodDeclaration(method, context));
    }

    @Override
    public J.VariableDeclarations visitVariableDeclarations(J.VariableDeclarations variable, ExecutionContext context) {
        return marked(super.visitVariableDeclarations(variable, context));
    }

    @Override
    public J.Identifier visitIdentifier(J.Identifier name, ExecutionContext context) {
        String type = OldLibrary.name(name.getType());
        if (library.isNamedIn(type) && !library.translates(type)) {
            markUse(type);
        }
        markIf(runsCloudBreaker && type.equals("java.util.concurrent.ExecutionException"), ReviewMark.WRAPPED_FAILURE);
        markIf(
                survey.hasTimeLimits() && type.equals("java.util.concurrent.TimeoutException") && isHandled(name),
                ReviewMark.TIMEOUT_EXCEPTION);
        markIf(
                survey.hasTimeLimits()
                        && type.equals(MethodDifferences.UNCHECKED)
                        && name.getFieldType() == null
                        && UncheckedHandlers.selectsFailures(getCursor()),
                ReviewMark.UNCHECKED_TIMEOUT);
        return super.visitIdentifier(name, context);
    }

    /** Returns whether the name is that of the class, and stands neither after {@code new} nor after {@code throws}. */
    private boolean isHandled(J.Identifier name) {
        Cursor user = getCursor().getParentTreeCursor();
        if (user.getValue() instanceof J.FieldAccess qualified && qualified.getName() == name) {
            user = user.getParentTreeCursor();
        }
        return name.getFieldType() == null
                && !(user.getValue() instanceof J.NewClass)
                && !(user.getValue() instanceof J.MethodDeclaration);
    }

    @Override
    public J.MethodInvocation visitMethodInvocation(J.MethodInvocation call, ExecutionContext context) {
        markCall(call.getMethodType());
        return super.visitMethodInvocation(call, context);
    }

    @Override
    public J.MemberReference visitMemberReference(J.MemberReference reference, ExecutionContext context) {
        markCall(reference.getMethodType());
        return super.visitMemberReference(reference, context);
    }

    /** A listener or a customizer of the application's own class is registered where it is created. */
    @Override
    public J.NewClass visitNewClass(J.NewClass creation, ExecutionContext context) {
        if (library.isExtendedBy(creation.getType())) {
            markUse(OldLibrary.name(creation.getType()));
        }
        return super.visitNewClass(creation, context);
    }

    /** A pointcut or a condition may name a type in a string. */
    @Override
    public J.Literal visitLiteral(J.Literal literal, ExecutionContext context) {
        if (literal.getValue() instanceof String text && library.isNamedIn(text)) {
            markUse(text);
        }
        return super.visitLiteral(literal, context);
    }

    @Override
    public Space visitSpace(@Nullable Space space, Space.Location location, ExecutionContext context) {
        if (space == null || space.getComments().isEmpty() || !isInTranslatedAnnotation(location)) {
            return super.visitSpace(space, location, context);
        }
        List<Comment> comments = space.getComments();
        Cursor declaration = declaration();
        if (declaration == null) {
            return space;
        }
        declaration
                .<List<Comment>>computeMessageIfAbsent(COMMENTS, key -> new ArrayList<>())
                .addAll(comments);
        return Space.build(comments.getLast().getSuffix(), List.of());
    }

    private boolean isInTranslatedAnnotation(Space.Location location) {
        return getCursor()
                .getPathAsStream()
                .skip(location == Space.Location.ANNOTATION_PREFIX ? 1 : 0)
                .anyMatch(each ->
                        each instanceof J.Annotation around && library.translates(OldLibrary.name(around.getType())));
    }

    private void markCall(JavaType.@Nullable Method method) {
        if (method == null) {
            return;
        }
        if (library.owns(method.getDeclaringType())) {
            markUse(OldLibrary.name(method.getDeclaringType()));
        }
        markIf(
                isRunOf("ReactiveCircuitBreaker", method)
                        && TypeUtils.isAssignableTo(MethodDifferences.FLUX, method.getReturnType()),
                ReviewMark.FLUX);
        markIf(
                runsCloudBreaker
                        && method.getName().equals("getCause")
                        && TypeUtils.isAssignableTo("java.lang.Throwable", method.getDeclaringType()),
                ReviewMark.WRAPPED_FAILURE);
    }

    private boolean isRunOf(String cloudBreaker, JavaType.Method method) {
        return survey.hasCloudFactory()
                && method.getName().equals("run")
                && OldLibrary.name(method.getDeclaringType())
                        .equals("org.springframework.cloud.client.circuitbreaker." + cloudBreaker);
    }

    private void markUse(String type) {
        stillUsed = true;
        mark(library.remainingUse);
        markIf(type.equals("org.springframework.retry.support.RetrySynchronizationManager"), ReviewMark.RETRY_CONTEXT);
    }

    private void markIf(boolean differs, ReviewMark mark) {
        if (differs) {
            mark(mark);
        }
    }

    private void mark(ReviewMark mark) {
        Cursor declaration = declaration();
        if (declaration != null) {
            declaration
                    .<Set<ReviewMark>>computeMessageIfAbsent(MARKS, key -> EnumSet.noneOf(ReviewMark.class))
                    .add(mark);
        }
    }

    /** Returns the nearest method, field or class; null outside of all classes. */
    private @Nullable Cursor declaration() {
        for (Cursor each = getCursor(); each != null; each = each.getParent()) {
            Object node = each.getValue();
            if (node instanceof J.MethodDeclaration || node instanceof J.ClassDeclaration || isField(each)) {
                return each;
            }
        }
        return null;
    }

    private static boolean isField(Cursor at) {
        return at.getValue() instanceof J.VariableDeclarations
                && at.getParentTreeCursor().getValue() instanceof J.Block
                && at.getParentTreeCursor().getParentTreeCursor().getValue() instanceof J.ClassDeclaration;
    }

    private <T extends J> T marked(T declaration) {
        Set<ReviewMark> marks = getCursor().getMessage(MARKS, EnumSet.noneOf(ReviewMark.class));
        List<Comment> comments = getCursor().getMessage(COMMENTS, List.of());
        if (marks.isEmpty() && comments.isEmpty()) {
            return declaration;
        }
        if (marks.contains(ReviewMark.RETRY_CONTEXT)) {
            marks.remove(ReviewMark.SPRING_RETRY);
        }
        Set<String> present = MarkInsertion.annotations(declaration);
        marks.removeIf(each -> present.contains(each.annotation));
        String source =
                getCursor().firstEnclosingOrThrow(J.CompilationUnit.class).printAll();
        String lineBreak = SourceText.newline(source) + declaration.getPrefix().getIndent();
        List<Comment> moved = ListUtils.map(comments, each -> each.withSuffix(lineBreak));
        T commented = declaration.withComments(ListUtils.concatAll(declaration.getComments(), moved));
        return MarkInsertion.insert(commented, marks, Space.format(lineBreak));
    }
}
