package dev.reknit.spring.internal.rewrite;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.openrewrite.SourceFile;
import org.openrewrite.internal.ListUtils;
import org.openrewrite.maven.tree.MavenResolutionResult;
import org.openrewrite.maven.tree.ResolvedDependency;
import org.openrewrite.maven.tree.Scope;
import org.openrewrite.xml.tree.Content;
import org.openrewrite.xml.tree.Xml;

/**
 * Edits one POM. OpenRewrite's own steps would resolve each new dependency, which fails for a repository that only Maven
 * can reach.
 */
final class PomEdit {
    private static final String PLUGIN = "dev.reknit:reknit-maven-plugin";
    private static final String COMPILE = "compile";

    private final Xml.Document pom;
    private final MavenResolutionResult model;
    private final OldLibrary library;
    private final String newline;
    private final String indent;

    PomEdit(SourceFile file, OldLibrary library) {
        this.pom = (Xml.Document) file;
        this.model = file.getMarkers().findFirst(MavenResolutionResult.class).orElseThrow();
        this.library = library;
        this.newline = SourceText.newline(file.printAll());
        String first = pom.getRoot().getChildren().get(0).getPrefix();
        this.indent = first.contains("\n") ? first.substring(first.lastIndexOf('\n') + 1) : "    ";
    }

    static boolean isPom(SourceFile file) {
        return file instanceof Xml.Document
                && file.getMarkers().findFirst(MavenResolutionResult.class).isPresent();
    }

    /** Returns whether an artifact is on the module's class path at run time, also as a transitive dependency. */
    boolean runsWith(String group, String artifact) {
        return !model.findDependencies(group, artifact, Scope.Runtime).isEmpty();
    }

    boolean declaresLibrary() {
        return pom.getRoot().getChild("dependencies").stream()
                .flatMap(each -> each.getChildren().stream())
                .anyMatch(each -> library.isArtifact(coordinates(each)));
    }

    /**
     * Returns the edited POM, or the same object.
     *
     * @param keep whether the dependencies on the old library stay
     */
    SourceFile apply(ModuleNeeds needs, boolean keep) {
        Xml.Tag project = pom.getRoot();
        if (declaresLibrary() || needs.needsArtifacts()) {
            project = edit(project, "dependencies", 1, list -> dependencies(list, 2, needs, keep));
        }
        if (needs.needsPlugin()) {
            project = edit(project, "build", 1, build -> edit(build, "plugins", 2, list -> plugins(list, needs)));
        }
        project = editAll(
                project,
                "profiles",
                profiles -> editAll(
                        profiles,
                        "profile",
                        profile -> editAll(
                                profile, "dependencies", list -> dependencies(list, 4, new ModuleNeeds(), keep))));
        return pom.withRoot(project);
    }

    private Xml.Tag dependencies(Xml.Tag list, int depth, ModuleNeeds needs, boolean keep) {
        Map<String, String> scopes = new LinkedHashMap<>();
        List<Content> content = new ArrayList<>();
        int place = -1;
        for (Content each : content(list)) {
            if (each instanceof Xml.Tag tag && library.isArtifact(coordinates(tag))) {
                String scope = tag.getChildValue("scope").orElse(COMPILE);
                ModuleNeeds.replacements(coordinates(tag))
                        .forEach(
                                added -> scopes.merge(added, scope, (one, other) -> one.equals(other) ? one : COMPILE));
                place = place < 0 ? content.size() : place;
                if (!keep) {
                    continue;
                }
            }
            content.add(each);
        }
        needs.mainArtifacts.forEach(
                each -> scopes.merge(each, COMPILE, (old, compile) -> old.equals("provided") ? old : compile));
        needs.testArtifacts.forEach(each -> scopes.putIfAbsent(each, "test"));
        list.getChildren().forEach(each -> scopes.remove(coordinates(each)));
        List<Xml.Tag> added = scopes.entrySet().stream()
                .map(each -> dependency(each.getKey(), each.getValue(), depth))
                .toList();
        content.addAll(place < 0 ? content.size() : place, added);
        return added.isEmpty() && content.size() == content(list).size() ? list : withContent(list, content, depth - 1);
    }

    private Xml.Tag dependency(String artifact, String scope, int depth) {
        String version = artifact.equals(ModuleNeeds.CLOUD) ? cloudVersion() : ModuleNeeds.VERSION;
        return tag(
                "<dependency>\n" + identity(artifact, version)
                        + (scope.equals(COMPILE) ? "" : "\t<scope>" + scope + "</scope>\n") + "</dependency>",
                depth);
    }

    /** Returns the version that the build has used so far; null if a bill of materials sets it. */
    private @Nullable String cloudVersion() {
        String[] parts = ModuleNeeds.CLOUD.split(":", 2);
        return model.getPom().getManagedVersion(parts[0], parts[1], null, null) != null
                ? null
                : model.findDependencies(parts[0], parts[1], null).stream()
                        .map(ResolvedDependency::getVersion)
                        .findFirst()
                        .orElse(null);
    }

    private Xml.Tag plugins(Xml.Tag list, ModuleNeeds needs) {
        if (list.getChildren().stream().anyMatch(each -> coordinates(each).equals(PLUGIN))) {
            return list;
        }
        String plugin = "<plugin>\n" + identity(PLUGIN, ModuleNeeds.VERSION)
                + "\t<executions>\n\t\t<execution>\n\t\t\t<goals>\n\t\t\t\t<goal>weave</goal>\n"
                + (needs.weavesTests ? "\t\t\t\t<goal>weave-tests</goal>\n" : "")
                + "\t\t\t</goals>\n\t\t</execution>\n\t</executions>\n</plugin>";
        return withContent(list, ListUtils.concat(content(list), tag(plugin, 3)), 2);
    }

    private static String identity(String artifact, @Nullable String version) {
        String[] parts = artifact.split(":", 2);
        return "\t<groupId>" + parts[0] + "</groupId>\n\t<artifactId>" + parts[1] + "</artifactId>\n"
                + (version == null ? "" : "\t<version>" + version + "</version>\n");
    }

    private String coordinates(Xml.Tag tag) {
        return Objects.requireNonNullElse(
                model.getPom()
                        .getValue(tag.getChildValue("groupId").orElse("") + ":"
                                + tag.getChildValue("artifactId").orElse("")),
                "");
    }

    /** Edits a child at the given depth, and appends it first if it is missing. */
    private Xml.Tag edit(Xml.Tag parent, String name, int depth, UnaryOperator<Xml.Tag> edit) {
        Xml.Tag complete = parent.getChild(name).isPresent()
                ? parent
                : withContent(parent, ListUtils.concat(content(parent), tag("<" + name + "/>", depth)), depth - 1);
        return editAll(complete, name, edit);
    }

    private static Xml.Tag editAll(Xml.Tag parent, String name, UnaryOperator<Xml.Tag> edit) {
        List<Content> before = content(parent);
        List<Content> after = ListUtils.map(
                before, each -> each instanceof Xml.Tag tag && tag.getName().equals(name) ? edit.apply(tag) : each);
        return after == before ? parent : parent.withContent(after);
    }

    private Xml.Tag withContent(Xml.Tag tag, List<Content> content, int depth) {
        Xml.Tag filled = tag.withContent(content);
        Xml.Tag.Closing closing = Objects.requireNonNull(filled.getClosing());
        return content(tag).isEmpty() ? filled.withClosing(closing.withPrefix(lineBreak(depth))) : filled;
    }

    private static List<Content> content(Xml.Tag tag) {
        return tag.getContent() == null ? List.of() : List.copyOf(tag.getContent());
    }

    /** Parses an element that is indented by tabs, and gives it the format of this file. */
    private Xml.Tag tag(String xml, int depth) {
        return Xml.Tag.build(xml.replace("\t", indent).replace("\n", lineBreak(depth)))
                .withPrefix(lineBreak(depth));
    }

    private String lineBreak(int depth) {
        return newline + indent.repeat(depth);
    }
}
