/**
 * Backups of stores and folders. Start reading at {@link dev.reknit.runtime.backup.BackupRepository}.
 *
 * <p>Files are cut into chunks at content-defined boundaries ({@code Chunker}; the code calls them pieces). A chunk is
 * identified by its SHA-256, and stored once for each key, in packs that are checksummed, compressed and optionally
 * encrypted. A backup is a manifest with a list of files, which consists of chunks too. So every backup is complete by
 * itself, and unchanged data takes no space.
 *
 * <p>A file gets its name once it is durable, packs before their manifest. A crash therefore leaves older backups
 * intact. Deletion goes the other way: manifests first, then packs, once their needed chunks are verified elsewhere.
 */
@NullMarked
package dev.reknit.runtime.backup;

import org.jspecify.annotations.NullMarked;
