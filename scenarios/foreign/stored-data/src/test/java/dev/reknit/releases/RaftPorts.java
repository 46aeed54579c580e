package dev.reknit.releases;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import org.apache.ratis.thirdparty.com.google.protobuf.CodedInputStream;

/** Moves the members of a frozen cluster to free ports. Reknit's own entries and snapshots have no addresses. */
final class RaftPorts {
    private static final int SEGMENT_HEADER_BYTES = "RaftLog1".length();

    private RaftPorts() {}

    /** Rewrites the addresses in the files of Ratis, and returns the new ports. */
    static List<Integer> relocate(Path folder) throws IOException {
        List<String> frozen = Files.readAllLines(folder.resolve("ports.txt"));
        List<Integer> free = Setup.freePorts();
        Pattern port = Pattern.compile("(?<=127\\.0\\.0\\.1:)(" + String.join("|", frozen) + ")");
        for (Path file : Freeze.tree(folder)) {
            String name = file.getFileName().toString();
            if (name.startsWith("log_") || name.equals("raft-meta.conf")) {
                byte[] bytes = port.matcher(Files.readString(file, StandardCharsets.ISO_8859_1))
                        .replaceAll(found -> "%05d".formatted(free.get(frozen.indexOf(found.group()))))
                        .getBytes(StandardCharsets.ISO_8859_1);
                if (name.startsWith("log_")) {
                    updateChecksums(bytes);
                }
                Files.write(file, bytes);
            }
        }
        return free;
    }

    /** An entry is a varint length, a message, and the CRC32C of both. Zeros follow the last one. */
    private static void updateChecksums(byte[] segment) throws IOException {
        int at = SEGMENT_HEADER_BYTES;
        while (at < segment.length && segment[at] != 0) {
            CodedInputStream entry = CodedInputStream.newInstance(segment, at, segment.length - at);
            int length = entry.readRawVarint32() + entry.getTotalBytesRead();
            CRC32C checksum = new CRC32C();
            checksum.update(segment, at, length);
            ByteBuffer.wrap(segment).putInt(at + length, (int) checksum.getValue());
            at += length + Integer.BYTES;
        }
    }
}
