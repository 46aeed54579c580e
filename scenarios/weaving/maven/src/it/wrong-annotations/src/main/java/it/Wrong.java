package it;

import dev.reknit.Checkpointed;
import dev.reknit.Fallback;

public abstract class Wrong {
    @Checkpointed
    abstract void noBody();

    @Fallback(fallbackMethod = "other")
    native int elsewhere();

    int other() {
        return 0;
    }
}
