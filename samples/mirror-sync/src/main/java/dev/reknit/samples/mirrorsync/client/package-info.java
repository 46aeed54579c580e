/**
 * Copies a tree of files from mirrors that cannot be trusted. Plain Java with annotations: there is no retry loop, no
 * mirror selection and no rollback code. Start reading at {@link dev.reknit.samples.mirrorsync.client.Sync}.
 */
@NullMarked
package dev.reknit.samples.mirrorsync.client;

import org.jspecify.annotations.NullMarked;
