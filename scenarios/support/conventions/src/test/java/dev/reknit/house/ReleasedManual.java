package dev.reknit.house;

import dev.reknit.house.House.Source;
import dev.reknit.weaver.rules.RuleFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;

/** The README and the pages of a release. */
record ReleasedManual(List<Source> pages) {
    /** Reads the manual of a commit; empty in a source archive or a shallow clone, which lack the commit. */
    static Optional<ReleasedManual> of(String commit) throws IOException, InterruptedException {
        if (!Files.exists(House.root().resolve(".git"))
                || git("cat-file", "-e", commit + "^{commit}").waitFor() != 0) {
            return Optional.empty();
        }
        Process git = git("archive", "--format=zip", commit, "README.md", "docs/*.md");
        List<Source> pages = new ArrayList<>();
        try (ZipInputStream zip = new ZipInputStream(git.getInputStream())) {
            for (ZipEntry each = zip.getNextEntry(); each != null; each = zip.getNextEntry()) {
                String text = new String(zip.readAllBytes(), StandardCharsets.UTF_8);
                pages.add(new Source(each.getName(), text.lines().toList()));
            }
            git.getInputStream().readAllBytes(); // The index of the archive, which Git must be able to write.
        }
        if (git.waitFor() != 0) {
            throw new IOException("git archive has failed for " + commit);
        }
        return Optional.of(new ReleasedManual(pages));
    }

    private static Process git(String... arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of("git"));
        command.addAll(List.of(arguments));
        return new ProcessBuilder(command)
                .directory(House.root().toFile())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
    }

    /**
     * Returns the items of this manual that do not work with this build, each with its failure. Skips a page whose
     * examples are the same in the current manual, since {@link ExamplesTest} runs those.
     *
     * @param folder receives the classes and stores of the examples
     */
    Map<String, String> brokenItems(List<Source> current, Path folder) throws Exception {
        Map<String, String> broken = new ReferencePages(pages).brokenIn(new ReferencePages(current));
        List<Examples> tested = current.stream().map(Examples::of).toList();
        for (Source page : pages) {
            Examples examples = Examples.of(page);
            if (tested.stream().noneMatch(examples::areSameAs)) {
                failures(examples, folder)
                        .forEach((name, failure) -> broken.put("example " + page.path() + " " + name, failure));
            }
            Examples.rules(page)
                    .map(RuleFile::errors)
                    .filter(errors -> !errors.isEmpty())
                    .forEach(errors -> broken.put("example " + page.path() + " rules", errors.toString()));
        }
        return broken;
    }

    /**
     * Returns the failures of a page, by example. If some do not compile or cannot be woven, builds the rest again, so
     * that a deliberate break hides no other. An example that only needs a broken one is left out, and not reported.
     */
    private static Map<String, String> failures(Examples page, Path folder) throws Exception {
        Map<String, String> failures = new TreeMap<>();
        for (Examples rest = page; !rest.all().isEmpty(); ) {
            ExampleBuild build = new ExampleBuild(Files.createTempDirectory(folder, "page"));
            Map<String, String> rejected = byExample(page, build.compile(rest.sources()));
            if (rejected.isEmpty()) {
                rejected = byExample(page, build.weave());
                failures.putAll(rejected);
            } else if (failures.isEmpty()) {
                failures.putAll(rejected);
            }
            if (rejected.isEmpty()) {
                failures.putAll(byExample(page, build.test()));
                failures.putAll(byExample(page, build.run(rest.programs())));
                break;
            }
            rest = rest.without(rejected.keySet());
        }
        return failures;
    }

    private static Map<String, String> byExample(Examples page, Map<String, String> byClass) {
        Map<String, String> failures = new TreeMap<>();
        byClass.forEach((type, failure) -> failures.merge(page.exampleWith(type), failure, String::concat));
        return failures;
    }
}
