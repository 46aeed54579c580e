package dev.reknit.spring;

import java.util.concurrent.atomic.AtomicInteger;

/** A bean that no checkpointed object refers to. It is top-level, because the weaver tracks whole nests. */
class Unrelated {
    final AtomicInteger count = new AtomicInteger();
}
