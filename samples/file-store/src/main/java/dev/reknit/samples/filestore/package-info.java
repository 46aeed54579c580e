/**
 * A file store whose acknowledged writes survive any crash. Start reading at
 * {@link dev.reknit.samples.filestore.FileStore}, which holds the files;
 * {@link dev.reknit.samples.filestore.FileServer} serves them over HTTP, and
 * {@link dev.reknit.samples.filestore.Torture} kills the server while clients write.
 */
@NullMarked
package dev.reknit.samples.filestore;

import org.jspecify.annotations.NullMarked;
