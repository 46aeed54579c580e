package com.acme.everyday;

import dev.reknit.Checkpointed;

/** Changes the tasks of another object. It is not durable, and its changes are rolled back if it fails. */
public final class Editor {
    private int changes;

    @Checkpointed
    void rename(Task task, String to, boolean refuse) {
        task.rename(to);
        changes++;
        if (refuse) {
            throw new Refused(changes + " changes are enough");
        }
    }
}
