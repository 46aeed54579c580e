package dev.reknit.runtime.durable.checkpoint;

import dev.reknit.runtime.encoding.GraphEncoding;

/**
 * A checkpoint in memory.
 *
 * @param root the number of the object in it
 * @param base the position from which on it has all changes; 0 if it has everything
 */
public record EncodedCheckpoint(EncodedRecords records, GraphEncoding encoding, long root, long base) {}
