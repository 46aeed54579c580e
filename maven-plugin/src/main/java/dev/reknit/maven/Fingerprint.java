package dev.reknit.maven;

import dev.reknit.weaver.project.FileTrees;
import dev.reknit.weaver.project.ProjectInputs;
import dev.reknit.weaver.rules.RuleFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HexFormat;
import java.util.Map;

/** Digests the inputs and outputs of a goal, so that it can be skipped when none has changed. */
final class Fingerprint {
    private final MessageDigest digest = sha256();

    private Fingerprint() {}

    static String of(byte[] content) {
        return HexFormat.of().formatHex(sha256().digest(content));
    }

    /** Digests settings, rules and the class path. {@code version} identifies the weaver. */
    static String ofInputs(ProjectInputs inputs, String version) throws IOException {
        Fingerprint all = new Fingerprint();
        all.add(version + " " + Runtime.version() + " " + inputs);
        all.addContent(inputs.folder().resolve(RuleFile.NAME));
        for (Path each : inputs.options().rules()) {
            all.addContent(each);
        }
        for (Path each : inputs.classPath()) {
            if (Files.isRegularFile(each)) {
                all.add(stamp(each));
            } else {
                all.addFolder(each, false);
            }
        }
        return all.finish();
    }

    /** Digests the folders that the goal reads and writes. */
    static String of(Directories directories) throws IOException {
        Fingerprint all = new Fingerprint();
        all.addFolder(directories.from(), !directories.inPlace());
        if (!directories.inPlace()) {
            all.addFolder(directories.to(), true);
        }
        return all.finish();
    }

    /** Identifies a jar without reading it. */
    static String stamp(Path jar) throws IOException {
        return jar + " " + Files.size(jar) + " " + Files.getLastModifiedTime(jar);
    }

    /** Digests file contents rather than times, because Maven rewrites unchanged classes and resources. */
    private void addFolder(Path folder, boolean allResources) throws IOException {
        for (Map.Entry<String, Path> each : FileTrees.list(folder).entrySet()) {
            String name = each.getKey();
            if (allResources
                    || name.endsWith(".class")
                    || name.startsWith("reknit.")
                    || name.startsWith("META-INF/services/")
                    || name.endsWith(".SF")) {
                addContent(each.getValue());
            }
        }
    }

    private void addContent(Path file) throws IOException {
        if (Files.isRegularFile(file)) {
            byte[] content = Files.readAllBytes(file);
            add(file + " " + content.length);
            digest.update(content);
        }
    }

    private void add(String text) {
        digest.update((text + '\n').getBytes(StandardCharsets.UTF_8));
    }

    private String finish() {
        return HexFormat.of().formatHex(digest.digest());
    }

    private static MessageDigest sha256() {
        try {
            return MessageDigest.getInstance("SHA-256");
        } catch (NoSuchAlgorithmException impossible) {
            throw new IllegalStateException("every JDK has SHA-256", impossible);
        }
    }
}
