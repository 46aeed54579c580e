package dev.reknit.runtime.backup;

import java.util.List;

/**
 * The result of {@link BackupRepository#delete}.
 *
 * @param numbers the deleted backups, ascending
 * @param freed the bytes by which the packs shrank
 * @param damage the damage of the remaining backups. If there is any, no space was freed, because the chunks that they
 *     need are unknown
 */
public record Deletion(List<Long> numbers, long freed, List<String> damage) {}
