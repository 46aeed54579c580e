package dev.reknit.spring.internal.rewrite;

import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.openrewrite.SourceFile;
import org.openrewrite.java.marker.JavaSourceSet;
import org.openrewrite.java.tree.J;
import org.openrewrite.java.tree.JavaType;

/** Finds what one source file will need after the migration. */
final class SourceNeeds {
    private static final Pattern SUSPEND = Pattern.compile("\\bsuspend\\s+fun\\b");

    private final OldLibrary library;
    private final ModuleNeeds needs = new ModuleNeeds();
    private final boolean main;
    private final Set<String> artifacts;

    private SourceNeeds(OldLibrary library, boolean main) {
        this.library = library;
        this.main = main;
        this.artifacts = main ? needs.mainArtifacts : needs.testArtifacts;
        needs.hasMainSources = main;
    }

    static ModuleNeeds of(SourceFile file, OldLibrary library) {
        SourceNeeds source = new SourceNeeds(library, isMain(file));
        if (file instanceof J.CompilationUnit unit) {
            source.addTypes(unit);
        } else {
            source.addText(SourceText.of(file));
        }
        return source.needs;
    }

    static boolean isMain(SourceFile file) {
        return file.getMarkers()
                .findFirst(JavaSourceSet.class)
                .map(each -> !each.getName().equals("test"))
                .orElse(true);
    }

    private void addTypes(J.CompilationUnit unit) {
        for (JavaType each : unit.getTypesInUse().getTypesInUse()) {
            String name = OldLibrary.name(each);
            if (library.isNamedIn(name)) {
                artifacts.add(ModuleNeeds.STARTER);
                // Code that is translated by hand may get annotations, too.
                if (main) {
                    weave();
                    addMarks(name);
                }
            }
        }
        for (JavaType.Method each : unit.getTypesInUse().getDeclaredMethods()) {
            if (!library.policies(each).isEmpty()
                    || !library.inheritedPolicies(each).isEmpty()) {
                weave();
            }
            if (main && library.isRetried(each)) {
                addMarks(each);
            }
        }
    }

    /** Adds the marks for the types that a text names. */
    private void addMarks(String text) {
        if (library == OldLibrary.SPRING_RETRY && text.contains("org.springframework.retry.annotation.Recover")) {
            needs.marks.add(ReviewMark.UNRECOVERED);
        }
    }

    private void addMarks(JavaType.Method retried) {
        if (retried.getThrownExceptions().stream().anyMatch(UncheckedHandlers::isAnyException)) {
            needs.marks.add(ReviewMark.INTERRUPT);
        }
        if (sets(retried, "noRetryFor", "exclude") && !sets(retried, "retryFor", "include", "value")) {
            needs.marks.add(ReviewMark.RETRIED_ERROR);
        }
    }

    private boolean sets(JavaType.Method method, String... attributes) {
        return Stream.of(attributes)
                .flatMap(each -> MethodDifferences.values(library.annotations(method), each))
                .findAny()
                .isPresent();
    }

    /** Kotlin and Groovy are translated by hand, so the module gets all that the file may need. */
    private void addText(String source) {
        if (library.isNamedIn(source)) {
            weave();
            if (main) {
                addMarks(source);
            }
            if (SUSPEND.matcher(source).find()) {
                artifacts.add(ModuleNeeds.KOTLIN);
            }
        }
    }

    private void weave() {
        artifacts.add(ModuleNeeds.STARTER);
        needs.weavesMain |= main;
        needs.weavesTests |= !main;
    }
}
