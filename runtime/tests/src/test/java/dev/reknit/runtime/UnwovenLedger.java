package dev.reknit.runtime;

import dev.reknit.Checkpointed;

/** A durable class in a package that the build does not weave. */
@Checkpointed
final class UnwovenLedger {}
