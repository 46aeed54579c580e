package dev.reknit.weaver.check.state;

import dev.reknit.runtime.event.WeaveCode;
import dev.reknit.weaver.check.AnnotationUse;
import dev.reknit.weaver.check.NestTraversal;
import dev.reknit.weaver.check.Problems;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Rejects an atomic method that changes files, since files cannot join a transaction. A call that may only be reading
 * gets a warning.
 */
final class FileChanges {
    private static final String BACKED_UP = "Ldev/reknit/BackedUp;";

    /** The name prefixes of the methods of {@link java.nio.file.Files} that modify files. */
    private static final List<String> FILES_MUTATOR_PREFIXES =
            List.of("write", "create", "delete", "move", "copy", "newOutputStream", "newBufferedWriter", "set");

    private static final Set<String> FILE_MUTATORS = Set.of("delete", "renameTo", "mkdir", "mkdirs", "createNewFile");
    private static final Set<String> WRITERS = Set.of("java/io/FileOutputStream", "java/io/FileWriter");

    /** Classes that open a file if they are constructed with a file or its name. */
    private static final Set<String> PRINTERS = Set.of("java/io/PrintWriter", "java/io/PrintStream");

    private static final Set<String> RANDOM_ACCESS_TYPES =
            Set.of("java/io/RandomAccessFile", "java/nio/channels/FileChannel");

    private FileChanges() {}

    static void check(AnnotationUse annotationUse, Problems problems) {
        Set<String> changes = new TreeSet<>();
        Set<String> possible = new TreeSet<>();
        NestTraversal.forEachCallOfPlatform(annotationUse, (owner, name, descriptor) -> {
            String type = owner.substring(owner.lastIndexOf('/') + 1);
            String shown = (name.equals("<init>") ? "new " + type : type + "." + name) + "(…)";
            if (changes(owner, name, descriptor)) {
                changes.add(shown);
            } else if (owner.equals("java/nio/file/Files") && name.equals("newByteChannel")) {
                possible.add(shown);
            }
        });
        if (changes.isEmpty()) {
            if (!possible.isEmpty()) {
                problems.warning(
                        WeaveCode.ATOMIC_FILES_EXCLUDED,
                        annotationUse,
                        "may change files by " + String.join(", ", possible)
                                + ", which are outside the transaction and are not rolled back; change them when"
                                + " the call has returned");
            }
        } else if (annotationUse.hasPolicy(BACKED_UP)) {
            problems.warning(
                    WeaveCode.ATOMIC_FILES_EXCLUDED,
                    annotationUse,
                    "changes files by " + String.join(", ", changes)
                            + ", which @BackedUp restores if the call fails, but not if the process crashes during"
                            + " it; where that matters, use an Outbox");
        } else {
            problems.error(
                    annotationUse,
                    "changes files by " + String.join(", ", changes)
                            + ", which are outside the transaction and would not be rolled back; change them when"
                            + " the call has returned, or by an Outbox, or add @BackedUp for their folder to this"
                            + " method");
        }
    }

    private static boolean changes(String owner, String name, String descriptor) {
        if (name.equals("<init>")) {
            return WRITERS.contains(owner)
                    ? !descriptor.startsWith("(Ljava/io/FileDescriptor;")
                    : PRINTERS.contains(owner)
                            && (descriptor.startsWith("(Ljava/io/File;")
                                    || descriptor.startsWith("(Ljava/lang/String;"));
        }
        if (owner.equals("java/nio/file/Files")) {
            boolean copiesToStream = name.equals("copy") && descriptor.contains("Ljava/io/OutputStream;");
            return !copiesToStream && FILES_MUTATOR_PREFIXES.stream().anyMatch(name::startsWith);
        }
        return owner.equals("java/io/File")
                ? FILE_MUTATORS.contains(name)
                : RANDOM_ACCESS_TYPES.contains(owner)
                        && (name.startsWith("write") || name.equals("truncate") || name.equals("setLength"));
    }
}
