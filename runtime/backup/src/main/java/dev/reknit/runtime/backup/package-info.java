/**
 * Backups of stores and of folders, in one form. Start reading at {@link dev.reknit.runtime.backup.BackupRepository}.
 *
 * <p><b>The form.</b> A repository is a {@link dev.reknit.runtime.store.Folder}, like that of a store. Files are cut into pieces where their content says so
 * ({@link dev.reknit.runtime.backup.Chunker}). A piece is known by its SHA-256, and stored once, however many files and backups have it. Pieces are records
 * in packs, in the form that records of a snapshot have: with checksums, compressed, and encrypted if there are keys. A backup is a list of files,
 * each with its pieces, and the list is made of pieces, too. So each backup is whole by itself, and what is as in the one before takes no room.
 *
 * <p><b>Crashes.</b> A pack or a backup has its name when all of it is safe. Packs come first, then the backup. Nothing that is there is ever changed. So a
 * crash leaves old backups as they were, and what it cost is at most the pack that was being written: the next backup finds the others. Deleting goes the other way round: first the backups, then the packs that nobody needs, once what is needed of them is safe in others.
 */
@NullMarked
package dev.reknit.runtime.backup;

import org.jspecify.annotations.NullMarked;
