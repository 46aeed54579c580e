package dev.reknit.cluster.internal.raft;

import dev.reknit.runtime.internal.FileOperations;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.OptionalLong;
import java.util.Properties;
import java.util.stream.Stream;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.util.MD5FileUtil;

/**
 * Protects the small files of Ratis from a full disk. Ratis 3.3.0 renames a temporary file into place even if writing
 * it has failed, which empties the term, the member list or a snapshot's checksum. If that happened on most members,
 * the cluster would not start again.
 */
final class RaftMetadata {
    static final String FOLDER = "current";
    static final String TERM_FILE = "raft-meta";
    static final String MEMBERS_FILE = "raft-meta.conf";

    /**
     * The name prefix of a file that saves a term; the term follows the prefix. The file is empty, so that it can be
     * created on a full disk.
     */
    private static final String SAVED_TERM = "saved-term-";

    private final Path log;
    private final Path termFile;
    private final Path membersFile;

    /** Creates an instance for the Raft group whose folder is {@code log}. */
    RaftMetadata(Path log) {
        this.log = log;
        termFile = log.resolve(FOLDER).resolve(TERM_FILE);
        membersFile = termFile.resolveSibling(MEMBERS_FILE);
    }

    boolean hasLostTerm() {
        return isEmpty(termFile);
    }

    /** Saves the term of a stopped server for {@link #restoreTerm}, if the term file has lost its content. */
    void saveTerm(long term) throws IOException {
        if (hasLostTerm()) {
            MemberFolder.fsyncFolderOf(Files.write(log.resolve(SAVED_TERM + term), new byte[0]));
        }
    }

    /**
     * Restores a saved term before the server starts. The lost vote is recorded as a vote for the member itself, so
     * that the member cannot vote twice in that term.
     */
    void restoreTerm(String member) throws IOException {
        List<String> saved = Stream.ofNullable(log.toFile().list())
                .flatMap(Stream::of)
                .filter(each -> each.matches(SAVED_TERM + "\\d+"))
                .toList();
        OptionalLong term = saved.stream()
                .mapToLong(each -> Long.parseLong(each.substring(SAVED_TERM.length())))
                .max();
        if (term.isPresent() && hasLostTerm()) {
            Properties content = new Properties();
            content.setProperty("term", Long.toString(term.getAsLong()));
            content.setProperty("votedFor", member);
            MemberFolder.replace(termFile, to -> content.store(to, ""));
        }
        for (String each : saved) { // A saved term is stale once the server runs.
            FileOperations.delete(log.resolve(each));
            MemberFolder.fsyncFolderOf(log.resolve(each));
        }
    }

    /** Restores a lost member list, before a snapshot allows its log entry to be purged. */
    void restoreMembers(LogEntryProto latest) throws IOException {
        if (isEmpty(membersFile)) {
            MemberFolder.replace(membersFile, latest::writeTo);
        }
    }

    /** Writes the checksum file of a snapshot, completely or not at all. */
    static MD5Hash writeChecksum(File snapshot) throws IOException {
        MD5Hash checksum = MD5FileUtil.computeMd5ForFile(snapshot);
        byte[] line = (checksum + " *" + snapshot.getName() + "\n").getBytes(StandardCharsets.UTF_8);
        MemberFolder.replace(MD5FileUtil.getDigestFileForFile(snapshot).toPath(), to -> to.write(line));
        return checksum;
    }

    private static boolean isEmpty(Path file) {
        return Files.exists(file) && file.toFile().length() == 0;
    }
}
