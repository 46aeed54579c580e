/**
 * Backups of stores and folders. Start reading at {@link dev.reknit.runtime.backup.BackupRepository}.
 *
 * <p>Files are cut into chunks at content-defined boundaries ({@code Chunker}; the code calls them pieces). A chunk is
 * identified by its SHA-256, and stored once for each key, in packs that are checksummed, compressed and optionally
 * encrypted. A backup is a manifest with a list of files, and that list is stored in chunks too. So every backup is
 * complete by itself, and unchanged data takes no space.
 *
 * <p>A file gets its final name only once it is durable, and packs get theirs before their manifest does. A crash
 * therefore leaves older backups intact. Deletion uses the opposite order: manifests first, and then packs, once the
 * chunks that are still needed have been copied and verified.
 */
@NullMarked
package dev.reknit.runtime.backup;

import org.jspecify.annotations.NullMarked;
