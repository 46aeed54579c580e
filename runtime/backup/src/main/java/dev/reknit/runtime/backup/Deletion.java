package dev.reknit.runtime.backup;

import java.util.List;

/**
 * What {@link BackupRepository#delete} has done.
 *
 * @param numbers of the backups that are gone, rising
 * @param freed by how many bytes the packs have shrunk
 * @param damage what is wrong with backups that are left, in words. If anything is, no room was freed, since nobody knows which pieces they need
 */
public record Deletion(List<Long> numbers, long freed, List<String> damage) {}
