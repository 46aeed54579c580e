package dev.reknit.maven;

import dev.reknit.weaver.RuntimePart;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The record that a goal leaves for the next build. An unreadable file counts as absent. Later releases must
 * read the originals, or a change of the plugin's version needs a clean build.
 *
 * @param fingerprint the inputs and outputs at the end of the goal; empty if it did not finish
 * @param originals the compiler's version of each class that was woven in place, by path
 * @param copies the paths written to a separate output directory
 * @param outcome the results to repeat when the goal is skipped
 */
record WeaveState(String fingerprint, Map<String, Original> originals, List<String> copies, Outcome outcome) {
    static final WeaveState NONE =
            new WeaveState("", Map.of(), List.of(), new Outcome(0, List.of(), RuntimePart.POLICIES, List.of()));

    private static final int FORMAT = 0x524B5738; // "RKW8"

    /**
     * An unwoven class file.
     *
     * @param woven the digest of its woven form; while the woven file is being replaced, the digests of both the old
     *     and the new form
     */
    record Original(byte[] content, List<String> woven) {}

    /**
     * The results of a goal.
     *
     * @param classes the number of all classes
     * @param packages the packages that have woven classes
     */
    record Outcome(int classes, List<String> packages, RuntimePart needed, List<String> warnings) {}

    static WeaveState read(Path file) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(Files.readAllBytes(file)))) {
            if (in.readInt() != FORMAT) {
                return NONE;
            }
            String fingerprint = in.readUTF();
            Map<String, Original> originals = new TreeMap<>();
            for (int left = in.readInt(); left > 0; left--) {
                originals.put(in.readUTF(), new Original(in.readNBytes(in.readInt()), readStrings(in)));
            }
            return new WeaveState(
                    fingerprint,
                    originals,
                    readStrings(in),
                    new Outcome(in.readInt(), readStrings(in), RuntimePart.valueOf(in.readUTF()), readStrings(in)));
        } catch (IOException | IllegalArgumentException absentOrDamaged) {
            return NONE;
        }
    }

    void write(Path file) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        DataOutputStream out = new DataOutputStream(bytes);
        out.writeInt(FORMAT);
        out.writeUTF(fingerprint);
        out.writeInt(originals.size());
        for (Map.Entry<String, Original> each : originals.entrySet()) {
            out.writeUTF(each.getKey());
            out.writeInt(each.getValue().content().length);
            out.write(each.getValue().content());
            writeStrings(each.getValue().woven(), out);
        }
        writeStrings(copies, out);
        out.writeInt(outcome.classes());
        writeStrings(outcome.packages(), out);
        out.writeUTF(outcome.needed().name());
        writeStrings(outcome.warnings(), out);
        AtomicFile.write(file, bytes.toByteArray());
    }

    private static List<String> readStrings(DataInputStream in) throws IOException {
        List<String> strings = new ArrayList<>();
        for (int left = in.readInt(); left > 0; left--) {
            strings.add(in.readUTF());
        }
        return strings;
    }

    private static void writeStrings(List<String> strings, DataOutputStream out) throws IOException {
        out.writeInt(strings.size());
        for (String each : strings) {
            out.writeUTF(each);
        }
    }
}
