package dev.reknit.runtime.durable;

import dev.reknit.runtime.encoding.GraphEncoding;

/**
 * A checkpoint in memory.
 *
 * @param root the number of the object in it
 * @param base the position from which on it has all changes; 0 if it has everything
 */
record EncodedCheckpoint(EncodedRecords records, GraphEncoding encoding, long root, long base) {}
